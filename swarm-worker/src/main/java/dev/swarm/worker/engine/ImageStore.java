package dev.swarm.worker.engine;

import dev.swarm.core.PublicApi;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.InspectImagesRequest;
import dev.swarm.v1.InspectImagesResponse;
import dev.swarm.v1.ResolveImageRequest;
import java.util.concurrent.CompletionStage;

/** An engine's container images. No method blocks, and stages may complete on any thread. */
@PublicApi
public interface ImageStore {
  /** Looks up a tag's digest and platforms in its registry. Should complete within 8 s. */
  CompletionStage<ImageLookup> resolve(ResolveImageRequest request);

  /** Returns the local images of tags and tasks. Should complete within 1 s. */
  CompletionStage<InspectImagesResponse> inspect(InspectImagesRequest request);
}
