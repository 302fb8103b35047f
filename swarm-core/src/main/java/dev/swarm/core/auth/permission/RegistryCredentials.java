package dev.swarm.core.auth.permission;

import dev.swarm.core.base.docker.ImageReference;
import docker.swarmkit.v1.ServiceSpec;
import java.util.stream.Stream;

/**
 * Keeps a service's stored registry credentials from a deployer, who could otherwise have the nodes
 * send them to a registry of the deployer's choice.
 */
final class RegistryCredentials {
  private RegistryCredentials() {}

  /** Returns the spec with the stored credentials only if they are for its registry. */
  static ServiceSpec carried(ServiceSpec stored, ServiceSpec spec) {
    if (of(stored).isEmpty()
        || !spec.getTask().hasContainer()
        || !(of(spec).isEmpty() || of(spec).equals(of(stored)))) {
      return spec;
    }
    ServiceSpec.Builder next = spec.toBuilder();
    var container = next.getTaskBuilder().getContainerBuilder().clearPullOptions();
    if (registry(stored).equals(registry(spec))) {
      container.getPullOptionsBuilder().setRegistryAuth(of(stored));
    }
    return next.build();
  }

  static Stream<Setting> misuse(ServiceSpec stored, ServiceSpec spec) {
    return !of(spec).isEmpty()
            && of(spec).equals(of(stored))
            && !registry(stored).equals(registry(spec))
        ? Stream.of(
            Setting.neverGranted(
                "image",
                "task.container.image",
                "",
                "the stored credentials are for another registry"))
        : Stream.empty();
  }

  private static String of(ServiceSpec spec) {
    return spec.getTask().getContainer().getPullOptions().getRegistryAuth();
  }

  private static String registry(ServiceSpec spec) {
    return ImageReference.parse(spec.getTask().getContainer().getImage()).familiar().registry();
  }
}
