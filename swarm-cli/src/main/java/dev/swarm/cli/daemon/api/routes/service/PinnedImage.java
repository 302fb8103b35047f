package dev.swarm.cli.daemon.api.routes.service;

import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.operation.deploy.ImagePinning;
import dev.swarm.v1.ImagesGrpc;
import dev.swarm.v1.ResolveImageRequest;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of pinning an image to its digest for a client that cannot, such as the dashboard.
 *
 * @param warning present if the registry lookup has failed
 */
record PinnedImage(Optional<String> warning) {
  static final PinnedImage NONE = new PinnedImage(Optional.empty());

  static PinnedImage pin(LeaderGrpcClient swarm, ServiceSpec.Builder spec) {
    if (!ImagePinning.isUnpinned(spec.build())) {
      return NONE;
    }
    ContainerSpec container = spec.getTask().getContainer();
    // The lookup is anonymous, because the stored login may be for another registry.
    ResolveImageRequest request =
        ResolveImageRequest.newBuilder()
            .setImage(ImageReference.normalized(container.getImage()))
            .build();
    return new PinnedImage(
        ImagePinning.pin(spec, swarm.stub(ImagesGrpc::newBlockingStub).resolveImage(request)));
  }

  /** A failed lookup does not matter if the leader has chosen a pushed image. */
  List<String> addTo(List<String> warnings) {
    return warnings.stream().anyMatch(text -> text.contains(PushedReference.CHOSEN))
        ? warnings
        : Stream.concat(warnings.stream(), warning.stream()).toList();
  }
}
