package dev.swarm.manager.operation.image;

import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.model.wire.ImageRequests;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.manager.dispatcher.AgentRequestException;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.ImageReport;
import dev.swarm.v1.ImagesGrpc;
import dev.swarm.v1.ListImagesRequest;
import dev.swarm.v1.PruneImagesRequest;
import dev.swarm.v1.ResolveImageRequest;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Serves the clients' requests about images. Only the agent of the caller's own node looks up a
 * digest, because the request carries registry credentials.
 */
public final class ImagesService extends ImagesGrpc.ImagesImplBase {
  private static final Duration TIMEOUT = Duration.ofSeconds(8);
  private static final int ERROR_BYTES_MAX = 500;

  private final AgentRequests agents;
  private final ClusterImages images;
  private final Supplier<Snapshot> state;

  public ImagesService(AgentRequests agents, Supplier<Snapshot> state, ClusterImages images) {
    this.images = images;
    this.agents = agents;
    this.state = state;
  }

  @Override
  public void resolveImage(ResolveImageRequest request, StreamObserver<ImageLookup> observer) {
    Replies.answer(resolve(Caller.currentManager(), request), observer);
  }

  @Override
  public void listImages(ListImagesRequest request, StreamObserver<ImageReport> observer) {
    answer(() -> images.list(request), observer);
  }

  @Override
  public void pruneImages(PruneImagesRequest request, StreamObserver<ImageReport> observer) {
    answer(() -> images.prune(request), observer);
  }

  private interface Call {
    ImageReport run() throws RejectedException;
  }

  private static void answer(Call call, StreamObserver<ImageReport> observer) {
    try {
      Replies.answer(CompletableFuture.completedStage(call.run()), observer);
    } catch (RejectedException | CompletionException e) {
      observer.onError(Replies.status(e).asRuntimeException());
    }
  }

  private CompletionStage<ImageLookup> resolve(NodeId caller, ResolveImageRequest request) {
    if (!ImageReference.isTagOnly(request.getImage())) {
      return CompletableFuture.completedFuture(ImageLookup.getDefaultInstance());
    }
    return agents
        .ask(caller, ImageRequests.RESOLVE, request, TIMEOUT)
        .thenApply(found -> found.getError().isEmpty() ? found : failed(found.getError()))
        .exceptionally(failure -> unanswered(caller, failure));
  }

  private ImageLookup unanswered(NodeId caller, Throwable failure) {
    if (!(failure.getCause() instanceof AgentRequestException known)) {
      return failed(Reason.of(failure));
    }
    return switch (known.kind()) {
      case TIMEOUT -> failed("no answer within " + TIMEOUT.toSeconds() + " s");
      case FAILED -> failed(Reason.of(known));
      // An agent that is reconnecting must not leave the image without a digest unnoticed.
      case NOT_CONNECTED, OLDER_VERSION, DOCKER_ENGINE ->
          state.get().nodes().find(caller).filter(ImagesService::runsContainers).isPresent()
              ? failed(Reason.of(known))
              : ImageLookup.getDefaultInstance();
    };
  }

  private static boolean runsContainers(Node node) {
    return node.description().getEngine().getPluginsList().stream()
        .anyMatch(plugin ->
            plugin.getType().equals(Node.RUNTIME_PLUGIN) && plugin.getName().equals("container"));
  }

  private static ImageLookup failed(String why) {
    return ImageLookup.newBuilder()
        .setError(Excerpt.of(Printable.of(why), ERROR_BYTES_MAX))
        .build();
  }
}
