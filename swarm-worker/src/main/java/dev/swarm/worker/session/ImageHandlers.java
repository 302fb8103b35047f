package dev.swarm.worker.session;

import dev.swarm.core.wire.ImageRequests;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.InspectImagesResponse;
import dev.swarm.worker.engine.Engine;
import java.util.concurrent.CompletableFuture;

/** Answers the leader's requests about images. An engine without images gives empty answers. */
public final class ImageHandlers {
  private ImageHandlers() {}

  public static void register(RequestHandlers requests, Engine engine) {
    requests.register(
        ImageRequests.RESOLVE,
        request ->
            engine
                .images()
                .map(images -> images.resolve(request))
                .orElseGet(
                    () -> CompletableFuture.completedFuture(ImageLookup.getDefaultInstance())));
    requests.register(
        ImageRequests.INSPECT,
        request ->
            engine
                .images()
                .map(images -> images.inspect(request))
                .orElseGet(
                    () ->
                        CompletableFuture.completedFuture(
                            InspectImagesResponse.getDefaultInstance())));
  }
}
