package dev.swarm.core.model.wire;

import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.ImageVolumes;
import dev.swarm.v1.ImageVolumesRequest;
import dev.swarm.v1.InspectImagesRequest;
import dev.swarm.v1.InspectImagesResponse;
import dev.swarm.v1.ListImagesRequest;
import dev.swarm.v1.NodeImages;
import dev.swarm.v1.RemoveImageRequest;
import dev.swarm.v1.RemoveImageResponse;
import dev.swarm.v1.ResolveImageRequest;

/** The requests with which the leader asks an agent about container images. */
public final class ImageRequests {
  public static final AgentMethod<ResolveImageRequest, ImageLookup> RESOLVE =
      new AgentMethod<>("resolve-image", ResolveImageRequest.parser(), ImageLookup.parser());

  public static final AgentMethod<InspectImagesRequest, InspectImagesResponse> INSPECT =
      new AgentMethod<>(
          "inspect-images", InspectImagesRequest.parser(), InspectImagesResponse.parser());

  public static final AgentMethod<ImageVolumesRequest, ImageVolumes> VOLUMES =
      new AgentMethod<>("image-volumes", ImageVolumesRequest.parser(), ImageVolumes.parser());

  public static final AgentMethod<ListImagesRequest, NodeImages> LIST =
      new AgentMethod<>("list-images", ListImagesRequest.parser(), NodeImages.parser());

  public static final AgentMethod<RemoveImageRequest, RemoveImageResponse> REMOVE =
      new AgentMethod<>("remove-image", RemoveImageRequest.parser(), RemoveImageResponse.parser());

  private ImageRequests() {}
}
