package dev.swarm.core.control;

import dev.swarm.core.model.Network;
import dev.swarm.core.store.Indexes;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Optional;

/** Looks up networks by ID or name, and finds the ingress network. */
public final class Networks {
  private Networks() {}

  public static Optional<Network> find(String idOrName, Snapshot snapshot) {
    return snapshot.networks().find(idOrName).or(() -> named(idOrName, snapshot));
  }

  public static Optional<Network> named(String name, Snapshot snapshot) {
    return snapshot.networks().in(Indexes.NETWORKS_BY_NAME, Indexes.foldCase(name)).findAny();
  }

  public static Optional<Network> ingress(Snapshot snapshot) {
    return snapshot.networks().in(Indexes.INGRESS_NETWORKS, true).findAny();
  }

  public static boolean publishesToIngress(ServiceSpec spec) {
    return spec.getEndpoint().getPortsList().stream()
        .anyMatch(port -> port.getPublishMode() == PortConfig.PublishMode.INGRESS);
  }
}
