package dev.swarm.core.network.route;

import dev.swarm.core.model.spec.StackLabel;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NetworkSpec;
import java.util.Comparator;

/**
 * Chooses the overlay network on which the proxy reaches a service. A task's host name resolves to
 * its address on that network first, because some servers listen only there.
 */
public final class MainNetwork {
  private MainNetwork() {}

  /** Sorts internal networks last, and otherwise those of the service's stack first. */
  public static Comparator<NetworkSpec> order(Annotations service) {
    String stack = StackLabel.of(service);
    return Comparator.comparing(NetworkSpec::getInternal)
        .thenComparing(network -> !StackLabel.of(network.getAnnotations()).equals(stack));
  }
}
