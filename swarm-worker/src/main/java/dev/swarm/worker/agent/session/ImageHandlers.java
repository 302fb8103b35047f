package dev.swarm.worker.agent.session;

import dev.swarm.core.model.wire.ImageRequests;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.ImageVolumes;
import dev.swarm.v1.InspectImagesResponse;
import dev.swarm.v1.NodeImages;
import dev.swarm.v1.RemoveImageResponse;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.ImageStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Answers the leader's requests about images. An engine without images gives empty answers. */
public final class ImageHandlers {
  private ImageHandlers() {}

  public static void register(RequestHandlers requests, Engine engine) {
    requests.register(
        ImageRequests.RESOLVE,
        request ->
            ask(engine, images -> images.resolve(request), ImageLookup.getDefaultInstance()));
    requests.register(
        ImageRequests.INSPECT,
        request ->
            ask(
                engine,
                images -> images.inspect(request),
                InspectImagesResponse.getDefaultInstance()));
    requests.register(
        ImageRequests.VOLUMES,
        request ->
            ask(engine, images -> images.volumesOf(request), ImageVolumes.getDefaultInstance()));
    requests.register(
        ImageRequests.LIST,
        request -> ask(engine, ImageStore::listImages, NodeImages.getDefaultInstance()));
    requests.register(
        ImageRequests.REMOVE,
        request ->
            ask(
                engine,
                images -> images.removeImage(request),
                RemoveImageResponse.getDefaultInstance()));
  }

  private static <R> CompletionStage<R> ask(
      Engine engine, Function<ImageStore, CompletionStage<R>> call, R empty) {
    return engine.images().map(call).orElseGet(() -> CompletableFuture.completedFuture(empty));
  }
}
