package dev.swarm.worker.engine;

import dev.swarm.core.PublicApi;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.ImageVolumes;
import dev.swarm.v1.ImageVolumesRequest;
import dev.swarm.v1.InspectImagesRequest;
import dev.swarm.v1.InspectImagesResponse;
import dev.swarm.v1.NodeImages;
import dev.swarm.v1.RemoveImageRequest;
import dev.swarm.v1.RemoveImageResponse;
import dev.swarm.v1.ResolveImageRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** An engine's container images. No method blocks, and stages may complete on any thread. */
@PublicApi
public interface ImageStore {
  /** Looks up a tag's digest and platforms in its registry. Should complete within 8 s. */
  CompletionStage<ImageLookup> resolve(ResolveImageRequest request);

  /** Returns the local images of tags and tasks. Should complete within 1 s. */
  CompletionStage<InspectImagesResponse> inspect(InspectImagesRequest request);

  /**
   * Returns the engine's images. An answer must be smaller than 1 MiB. By default there are none,
   * so a clean-up removes nothing.
   */
  default CompletionStage<NodeImages> listImages() {
    return CompletableFuture.completedStage(NodeImages.getDefaultInstance());
  }

  /** Removes an image if Swarm pulled it, and if no container or starting task uses it. */
  default CompletionStage<RemoveImageResponse> removeImage(RemoveImageRequest request) {
    return CompletableFuture.completedStage(RemoveImageResponse.getDefaultInstance());
  }

  /** Returns the volumes that an image declares. Should complete within 5 s, also during a pull. */
  default CompletionStage<ImageVolumes> volumesOf(ImageVolumesRequest request) {
    return CompletableFuture.completedStage(ImageVolumes.getDefaultInstance());
  }
}
