package dev.swarm.manager.operation.image;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.spec.RoutePorts;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.model.wire.ImageRequests;
import dev.swarm.core.operation.image.ImageVolumeQuery;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployRequest.ImageInspection;
import dev.swarm.v1.ImageVolumes;
import dev.swarm.v1.ImageVolumesRequest;
import dev.swarm.v1.StackPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Finds the volumes and ports that images declare, in the pushed images or on the nodes. */
public record ImageVolumeFinder(AgentRequests agents, ImageStorage pushed, Executor executor) {
  private static final Duration TIME_LIMIT = Duration.ofSeconds(8);
  private static final int PATHS_MAX = 64;
  private static final int TEXT_BYTES_MAX = 1000;

  /** Completes a plan, if the request asks for that. Never fails. */
  public CompletionStage<StackPlan> addTo(
      StackPlan plan, Snapshot snapshot, DeployRequest request) {
    if (request.getInspect() == ImageInspection.NO_IMAGES
        || plan.getPrediction().getErrorsCount() > 0) {
      return CompletableFuture.completedStage(plan);
    }
    Map<List<Object>, CompletableFuture<ImageVolumes>> asked = new HashMap<>();
    List<CompletableFuture<StackPlan.Service>> services =
        plan.getServicesList().stream()
            .map(service ->
                service.getAfter().getTask().hasContainer()
                    ? inspect(new ImageVolumeQuery(snapshot, plan, service), request, asked)
                    : CompletableFuture.completedFuture(service))
            .toList();
    return CompletableFuture.allOf(services.toArray(CompletableFuture[]::new))
        .thenApplyAsync(
            _ ->
                plan.toBuilder()
                    .clearServices()
                    .addAllServices(services.stream().map(CompletableFuture::join).toList())
                    .build(),
            executor);
  }

  private CompletableFuture<StackPlan.Service> inspect(
      ImageVolumeQuery query,
      DeployRequest request,
      Map<List<Object>, CompletableFuture<ImageVolumes>> asked) {
    return find(query, request, asked)
        .thenApply(found ->
            query
                .olderNode(found.getPathsList())
                .filter(node -> found.getState() == ImageVolumes.State.KNOWN)
                .map(node ->
                    unknown(
                        "node " + node.name() + " runs Docker Engine or an older version of Swarm"))
                .orElse(found))
        .thenApply(found -> query.service().toBuilder().setImageVolumes(found).build());
  }

  private CompletableFuture<ImageVolumes> find(
      ImageVolumeQuery query,
      DeployRequest request,
      Map<List<Object>, CompletableFuture<ImageVolumes>> asked) {
    String image = query.service().getAfter().getTask().getContainer().getImage();
    if (PushedReference.isPushed(image)) {
      return CompletableFuture.supplyAsync(
          () -> ofPushed(query.snapshot(), request.getStack(), image), executor);
    }
    Node node = query.node().orElse(null);
    if (node == null) {
      return CompletableFuture.completedFuture(unknown("no node that suits it can read its image"));
    }
    ImageVolumesRequest question =
        ImageVolumesRequest.newBuilder()
            .setImage(image)
            .setRegistryAuth(credentials(query, request))
            .setPull(request.getInspect() == ImageInspection.ALL_IMAGES)
            .build();
    return asked.computeIfAbsent(
        List.of(node.id(), question),
        key ->
            agents
                .ask(node.id(), ImageRequests.VOLUMES, question, TIME_LIMIT)
                .handle((answer, failure) ->
                    failure == null
                        ? checked(answer, "node " + node.name() + ": ")
                        : unknown("node " + node.name() + ": " + Reason.of(failure)))
                .toCompletableFuture());
  }

  /** The node gets the credentials that the service's task would bring. */
  private static String credentials(ImageVolumeQuery query, DeployRequest request) {
    String name = query.service().getName();
    for (var service : request.getSpec().getServicesList()) {
      if (service.getSpec().getAnnotations().getName().equals(name)
          && !service.getRegistryAuth().isEmpty()) {
        return service.getRegistryAuth();
      }
    }
    return query
        .snapshot()
        .serviceNamed(name)
        .map(stored -> stored.spec().getTask().getContainer().getPullOptions().getRegistryAuth())
        .orElse("");
  }

  private ImageVolumes ofPushed(Snapshot snapshot, String stack, String reference) {
    Optional<PushedImage> image =
        snapshot.table(StoredKinds.PUSHED_IMAGES).stream()
            .filter(each -> each.isUsableIn(stack) && each.reference().equals(reference))
            .findFirst();
    try {
      Optional<ByteString> config =
          image.isEmpty()
              ? Optional.empty()
              : Optional.of(pushed.readWhole(image.get().content().getConfig()));
      return config.isEmpty()
          ? unknown("the managers do not have its image")
          : checked(
                  ImageVolumes.newBuilder()
                      .setState(ImageVolumes.State.KNOWN)
                      .addAllPaths(ImageConfig.volumes(config.get()))
                      .addAllPorts(ImageConfig.ports(config.get()))
                      .build(),
                  "")
              .toBuilder()
              .setSourceId(
                  needsNoPush(image.orElseThrow(), stack)
                      ? image.orElseThrow().content().getSourceId()
                      : "")
              .build();
    } catch (IOException e) {
      return unknown("the leader cannot read its image");
    }
  }

  /** A push also makes an image its name's current version, and replaces lost layers. */
  private boolean needsNoPush(PushedImage image, String stack) throws IOException {
    return image.current()
        && image.stack().equals(stack)
        && ImageReplica.digests(image.content()).allMatch(pushed.open().store()::isVerified);
  }

  /** Neither nodes nor images are trusted. */
  private static ImageVolumes checked(ImageVolumes answer, String source) {
    if (answer.getPathsCount() > PATHS_MAX
        || answer.getPathsList().stream().anyMatch(path -> path.length() > TEXT_BYTES_MAX)) {
      return unknown("its image declares too many volumes, or one with a very long path");
    }
    return answer.getState() == ImageVolumes.State.KNOWN
        ? ImageVolumes.newBuilder()
            .setState(ImageVolumes.State.KNOWN)
            .addAllPaths(answer.getPathsList().stream().map(ImageVolumeQuery::normalized).toList())
            .addAllPorts(RoutePorts.parse(answer.getPortsList().stream().map(String::valueOf)))
            .build()
        : unknown(
                source
                    + (answer.getMessage().isEmpty()
                        ? "the image is missing"
                        : answer.getMessage()))
            .toBuilder()
            .setStateValue(answer.getStateValue())
            .build();
  }

  private static ImageVolumes unknown(String why) {
    return ImageVolumes.newBuilder()
        .setMessage(Excerpt.of(Printable.of(why), TEXT_BYTES_MAX))
        .build();
  }
}
