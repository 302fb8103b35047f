package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.RoutePorts;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.host.registry.Credentials;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.ImageVolumes;
import dev.swarm.v1.ImageVolumesRequest;
import dev.swarm.v1.InspectImagesRequest;
import dev.swarm.v1.InspectImagesResponse;
import dev.swarm.v1.LocalImage;
import dev.swarm.v1.NodeImages;
import dev.swarm.v1.RemoveImageRequest;
import dev.swarm.v1.RemoveImageResponse;
import dev.swarm.v1.ResolveImageRequest;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.support.ExtendedImageStore;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads facts about images from Docker Engine, and removes images. */
record DockerImageStore(
    EngineApi api,
    TaskContainerClient containers,
    ImageInventory inventory,
    EngineCallRunner calls,
    ImagePuller puller)
    implements ExtendedImageStore {
  private static final Pattern BASE64 = Pattern.compile("[\\w+/=-]*");

  @Override
  public CompletionStage<ImageLookup> resolve(ResolveImageRequest request) {
    return calls.run(() -> lookUp(request.getImage(), request.getRegistryAuth()));
  }

  private ImageLookup lookUp(String image, String auth) {
    // Both values become part of an HTTP request.
    Optional<String> problem = ImageReference.flaw(image);
    if (problem.isPresent() || !BASE64.matcher(auth).matches()) {
      return failed(problem.orElse("the registry credentials are not in Base64"));
    }
    try {
      return lookup(
          api.get(
              "/distribution/" + inPath(ImageReference.normalized(image)) + "/json",
              auth.isEmpty() ? Map.of() : Map.of(Credentials.HEADER, auth)));
    } catch (ApiException e) {
      // A node whose engine is not running counts as a node without an engine.
      return e.isUnanswered() ? ImageLookup.getDefaultInstance() : failed(e.text());
    }
  }

  private static ImageLookup failed(String why) {
    return ImageLookup.newBuilder().setError(Excerpt.of(why, AgentMethod.ERROR_BYTES_MAX)).build();
  }

  private static ImageLookup lookup(JsonNode found) {
    String digest = found.at("/Descriptor/digest").asText("");
    if (digest.isEmpty()) {
      return ImageLookup.getDefaultInstance();
    }
    ImageLookup.Builder lookup = ImageLookup.newBuilder().setDigest(digest);
    for (JsonNode platform : found.path("Platforms")) {
      String architecture = platform.path("architecture").asText();
      // Placement cannot distinguish ARM variants, so leave the architecture unconstrained.
      lookup
          .addPlatformsBuilder()
          .setArchitecture(architecture.equals("arm") ? "" : architecture)
          .setOs(platform.path("os").asText());
    }
    return lookup.build();
  }

  @Override
  public CompletionStage<InspectImagesResponse> inspect(InspectImagesRequest request) {
    return calls.run(() -> local(request));
  }

  @Override
  public CompletionStage<ImageVolumes> volumesOf(ImageVolumesRequest request) {
    return calls.run(() -> declaredVolumes(request));
  }

  private ImageVolumes declaredVolumes(ImageVolumesRequest request) {
    String image = request.getImage();
    ImageVolumes.Builder answer = ImageVolumes.newBuilder();
    if (ImageReference.flaw(image).isPresent()
        || !BASE64.matcher(request.getRegistryAuth()).matches()) {
      return answer.setMessage("the image's name or credentials are invalid").build();
    }
    Optional<JsonNode> found = puller.hides(image) ? Optional.empty() : details(image);
    if (found.isEmpty() && request.getPull()) {
      try {
        Optional<String> pulled = puller.pullBriefly(image, request.getRegistryAuth());
        if (pulled.isEmpty()) {
          return answer.setState(ImageVolumes.State.PULLING).build();
        }
        found = details(pulled.get());
        answer.setMessage("No such image: " + image);
      } catch (EngineException e) {
        answer.setMessage(Reason.of(e));
      }
      answer.setState(ImageVolumes.State.UNAVAILABLE);
    }
    found.ifPresent(
        details -> details.at("/Config/Volumes").fieldNames().forEachRemaining(answer::addPaths));
    found
        .map(details -> details.at("/Config/ExposedPorts").propertyStream().map(Map.Entry::getKey))
        .map(RoutePorts::parse)
        .ifPresent(answer::addAllPorts);
    return found.isPresent()
        ? answer.setState(ImageVolumes.State.KNOWN).clearMessage().build()
        : answer.build();
  }

  private Optional<JsonNode> details(String reference) {
    return api.find("/images/" + inPath(reference) + "/json");
  }

  @Override
  public CompletionStage<NodeImages> listImages() {
    return calls.run(inventory::list);
  }

  @Override
  public CompletionStage<RemoveImageResponse> removeImage(RemoveImageRequest request) {
    return calls.run(() -> inventory.remove(request.getId()));
  }

  @Override
  public void fetchPushedThrough(Supplier<Optional<AgentLink>> session) {
    puller.connect(session);
  }

  private InspectImagesResponse local(InspectImagesRequest request) {
    InspectImagesResponse.Builder response = InspectImagesResponse.newBuilder();
    Map<String, LocalImage> byId = new HashMap<>();
    for (String tag : request.getTagsList()) {
      find(tag)
          .ifPresent(image -> {
            response.putTags(tag, image);
            byId.put(image.getId(), image);
          });
    }
    Set<String> tasks = Set.copyOf(request.getTaskIdsList());
    if (tasks.isEmpty()) {
      return response.build();
    }
    for (JsonNode container : containers.ofAllTasks()) {
      String task =
          container.path("Labels").path(ContainerCreateRequest.LABEL + "task.id").asText();
      String id = imageId(container.path("ImageID"));
      if (tasks.contains(task) && !id.isEmpty()) {
        // The containerd image store can delete an image that a container still uses.
        response.putTasks(
            task,
            byId.computeIfAbsent(
                id, key -> find(id).orElseGet(() -> LocalImage.newBuilder().setId(id).build())));
      }
    }
    return response.build();
  }

  private Optional<LocalImage> find(String reference) {
    return details(reference).map(DockerImageStore::image);
  }

  private static LocalImage image(JsonNode inspected) {
    return LocalImage.newBuilder()
        .setId(imageId(inspected.path("Id")))
        .setPlatform(
            Stream.of("Os", "Architecture", "Variant")
                .map(field -> inspected.path(field).asText(""))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("/")))
        .setCreatedMillis(millis(inspected.path("Created").asText()))
        .build();
  }

  /** Podman omits the prefix in some responses. */
  private static String imageId(JsonNode id) {
    return id.asText("").replace("sha256:", "");
  }

  private static long millis(String time) {
    try {
      return Math.max(0, Instant.parse(time).toEpochMilli());
    } catch (DateTimeParseException e) {
      return 0;
    }
  }

  static String inPath(String reference) {
    return EngineApi.escape(reference).replace("%2F", "/").replace("%3A", ":");
  }
}
