package dev.swarm.compose.takeover;

import dev.swarm.compose.build.ProjectImages;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.local.LocalCommands;
import dev.swarm.compose.mount.AdoptedContainer;
import dev.swarm.compose.mount.Inspected;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.KeptImage;
import dev.swarm.v1.ProjectState;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Points the tags in the client's engine to the images that a project's tasks ran. */
final class EjectedImages {
  private static final String LOADED = "Loaded image ID:";

  private final ComposeProject project;
  private final StackNamespace stack;
  private final TakeoverCluster cluster;
  private final ProjectImages names;
  private final Map<String, String> idsByService = new HashMap<>();
  private final Map<String, String> idsByTag = new TreeMap<>();
  private final Set<String> completed = new HashSet<>();
  private final Map<String, Optional<Inspected>> loaded = new HashMap<>();
  private final List<String> warnings = new ArrayList<>();

  /** Finds or pulls the images of the deployed services, and of those that were removed. */
  EjectedImages(
      ComposeProject project,
      List<ServiceSpec> services,
      ProjectState state,
      TakeoverCluster cluster)
      throws IOException {
    this.project = project;
    this.cluster = cluster;
    stack = project.namespace(state.getStack());
    names = new ProjectImages(project, stack, List.of());
    for (KeptImage kept : state.getImagesList()) {
      if (!kept.getImage().isEmpty()
          && project.allServices().has(stack.descope(kept.getService()))
          && services.stream()
              .noneMatch(service -> service.getAnnotations().getName().equals(kept.getService()))) {
        find(kept.getImage(), kept.getTag(), true)
            .ifPresent(image -> idsByTag.put(kept.getTag(), image.text("Id")));
      }
    }
    for (ServiceSpec service : services) {
      if (service.getTask().hasContainer()) {
        add(service);
      }
    }
    describeMoves();
  }

  private void add(ServiceSpec service) throws IOException {
    String name = stack.descope(service.getAnnotations().getName());
    String localName = names.localName(name);
    Optional<String> tag = ProjectControl.imageOf(service).map(KeptImage::getTag);
    if (tag.isEmpty() && names.isPushed(name)) {
      tag = Optional.of(localName);
    }
    Optional<Inspected> image =
        find(
            service.getTask().getContainer().getImage(),
            localName,
            service.getAnnotations().containsLabels(ProjectLabels.TAG));
    if (image.isPresent() && tag.isPresent()) {
      idsByTag.put(tag.get(), image.get().text("Id"));
    }
    for (Mount mount : service.getTask().getContainer().getMountsList()) {
      if (ProjectLabels.isAnonymous(mount)) {
        Inspected holder =
            image.isPresent()
                ? image.get()
                : Inspected.image(cluster, localName).orElseThrow(() -> missingImage(name));
        requireInherited(name, mount.getTarget(), holder);
        idsByService.put(name, holder.text("Id"));
      }
    }
  }

  private static IOException missingImage(String name) {
    return new IOException(
        "this node lacks the image of service %s; run 'docker compose build' or 'docker compose pull' first"
            .formatted(name));
  }

  /**
   * Fails if Docker Compose would not reuse the anonymous volume at {@code target}. Docker Compose
   * compares the paths as text, and so misses an image's {@code VOLUME} that ends in a slash.
   */
  private void requireInherited(String name, String target, Inspected image) {
    boolean declared =
        project.allServices().child(name).mappings("volumes").stream()
            .anyMatch(mount -> mount.text("target").equals(Optional.of(target)));
    if (!declared && !image.at("Config", "Volumes").keys().contains(target)) {
      throw project
          .allServices()
          .at(name)
          .error(
              "Docker Compose would start without the anonymous volume at %1$s; add \"- %1$s\" to the service's volumes"
                  .formatted(target));
    }
  }

  /**
   * Returns the image in the client's engine, after pulling or loading it if necessary. Returns
   * empty for a pushed image that this node cannot get.
   */
  private Optional<Inspected> find(String image, String tag, boolean adopted) throws IOException {
    if (!PushedReference.isPushed(image)) {
      if (Inspected.image(cluster, image).isEmpty()) {
        cluster.report("Pulling image " + image);
        cluster.docker(List.of("pull", "--", image));
      }
      return Inspected.image(cluster, image);
    }
    Optional<Inspected> found = findByDigest(image);
    if (found.isEmpty() && adopted) {
      found = Inspected.image(cluster, ProjectImages.adoptedName(image));
    }
    if (found.isEmpty()) {
      return loaded.computeIfAbsent(
          image.substring(image.indexOf('@') + 1), digest -> loadMissing(digest, tag));
    }
    String digest = PushedImage.publicDigest(found.get().text("Id"));
    if (image.endsWith("@" + digest)) {
      completeLayers(digest, tag);
    }
    return found;
  }

  /** Looks for a pushed image among the engine's images and the images of its containers. */
  private Optional<Inspected> findByDigest(String image) throws IOException {
    // With the containerd store, "docker images" omits an image that was pulled by its digest.
    // From version 29, it needs --all for any image without a tag.
    String references =
        cluster.docker(
                List.of("images", "--all", "--digests", "--format={{.Repository}}@{{.Digest}}"))
            + "\n"
            + cluster.docker(List.of("ps", "--all", "--no-trunc", "--format={{.Image}}"));
    for (String reference : references.lines().toList()) {
      String digest = PushedImage.publicDigest(reference.substring(reference.indexOf('@') + 1));
      if (image.endsWith("@" + digest)) {
        return Inspected.image(cluster, reference);
      }
    }
    return Optional.empty();
  }

  /**
   * Loads all layers of an image into the containerd store, where an image's ID is its manifest's
   * digest. That store does not download layers that it has unpacked for another image. The image
   * then runs, but {@code docker save} silently omits those layers.
   */
  private void completeLayers(String digest, String tag) {
    if (!completed.add(digest)) {
      return;
    }
    cluster.report("Loading the layers of image " + tag);
    try {
      var _ = load(digest);
    } catch (IOException | RuntimeException e) {
      warnings.add(
          "Cannot load the layers of %s from the managers: %s. Docker Compose can run the image, but build it again before you save or push it."
              .formatted(tag, Reason.of(e)));
    }
  }

  /** Loads an image that was pruned, or that has run only on other nodes. */
  private Optional<Inspected> loadMissing(String digest, String tag) {
    cluster.report("Loading image " + tag);
    String cause;
    try {
      Optional<Inspected> image = Inspected.image(cluster, load(digest));
      String architecture = cluster.docker(List.of("version", "--format={{.Server.Arch}}")).strip();
      if (image.isPresent() && image.get().text("Architecture").equals(architecture)) {
        return image;
      }
      cause = "it is not for " + architecture;
    } catch (IOException | RuntimeException e) {
      cause = Reason.of(e);
    }
    warnings.add(
        "This node lacks the pushed image that ran as %s, and cannot load it: %s. Docker Compose will use the local tag, which may be another version; pass it --build to build the present sources."
            .formatted(tag, cause));
    return Optional.empty();
  }

  /** Loads a pushed image into the client's engine, and returns its ID. */
  private String load(String digest) throws IOException {
    List<String> output = new ArrayList<>();
    LocalCommands.docker(
        List.of("image", "load", "--quiet"),
        Map.of(),
        new PushedImageArchive(cluster, digest)::write,
        output::add);
    return output.stream()
        .filter(line -> line.startsWith(LOADED))
        .map(line -> line.substring(LOADED.length()).strip())
        .findFirst()
        .orElse(digest);
  }

  /** Names the tags that move, and the other containers that Docker Compose would then replace. */
  private void describeMoves() throws IOException {
    for (Map.Entry<String, String> tag : idsByTag.entrySet()) {
      Optional<Inspected> present = Inspected.image(cluster, tag.getKey());
      if (present.isPresent() && !present.get().text("Id").equals(tag.getValue())) {
        warnings.add(describeMove(tag.getKey()));
      }
    }
  }

  private String describeMove(String tag) throws IOException {
    List<String> query =
        List.of(
            "ps",
            "--all",
            "--format={{.Names}}",
            "--filter=ancestor=" + tag,
            "--filter=label=" + AdoptedContainer.LABEL + "config-hash");
    List<String> others = cluster.docker(query).lines().toList();
    String move = "Tag %s moves to the image that the tasks ran.".formatted(tag);
    if (others.isEmpty()) {
      return move;
    }
    return move
        + " The next 'docker compose up' of %s would change its version too; first give that project its own tag or a digest."
            .formatted(String.join(", ", others));
  }

  /** Returns the image of a service that has anonymous volumes. */
  String idOf(String service) {
    return Objects.requireNonNull(idsByService.get(service));
  }

  List<String> warnings() {
    return warnings;
  }

  void tag() throws IOException {
    for (Map.Entry<String, String> tag : idsByTag.entrySet()) {
      cluster.docker(List.of("tag", "--", tag.getValue(), tag.getKey()));
    }
  }
}
