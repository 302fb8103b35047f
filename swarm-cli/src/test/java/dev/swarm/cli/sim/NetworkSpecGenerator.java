package dev.swarm.cli.sim;

import dev.swarm.core.allocator.NetworkPlan;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Network;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.IPAMConfig;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;

/**
 * Adds random overlay networks and published ports to the simulated services. It has its own random
 * stream, so it does not change the run's other choices.
 */
final class NetworkSpecGenerator {
  private static final int PORT_FIRST = 9000;

  private final SimRandom simRandom;

  NetworkSpecGenerator(SimRandom simRandom) {
    this.simRandom = simRandom;
  }

  static List<Change> networks(Snapshot snapshot) {
    return List.of(
        createNetwork("ingress", NetworkPlan.ingress().toBuilder(), 0, snapshot),
        createNetwork("front", NetworkSpec.newBuilder(), 1, snapshot),
        createNetwork("back", NetworkSpec.newBuilder(), 2, snapshot));
  }

  private static Change createNetwork(
      String name, NetworkSpec.Builder spec, int number, Snapshot snapshot) {
    spec.getAnnotationsBuilder().setName(name);
    spec.getIpamBuilder()
        .addConfigs(IPAMConfig.newBuilder().setSubnet("10.%d.0.0/24".formatted(100 + number)));
    spec.getDriverConfigBuilder()
        .setName(NetworkPlan.OVERLAY)
        .putOptions(Network.VXLAN_IDS, Integer.toString(5000 + number));
    return new Change.PutNetwork(
        new Network(name, Meta.NONE, NetworkPlan.of(spec.build(), snapshot).object()));
  }

  ServiceSpec withNetworks(ServiceSpec wished) {
    ServiceSpec.Builder spec = wished.toBuilder();
    if (simRandom.percent(70)) {
      spec.getTaskBuilder().clearNetworks();
      for (String network : List.of("front", "back")) {
        if (simRandom.percent(50)) {
          spec.getTaskBuilder().addNetworksBuilder().setTarget(network);
        }
      }
    }
    if (simRandom.percent(25) && spec.getEndpoint().getPortsCount() == 0) {
      int number = Integer.parseInt(spec.getAnnotations().getName().substring(1));
      spec.getEndpointBuilder()
          .addPorts(
              PortConfig.newBuilder().setTargetPort(80).setPublishedPort(PORT_FIRST + number));
    }
    return spec.build();
  }
}
