package dev.swarm.core.loop.adopt;

import dev.swarm.core.control.References;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.core.store.Rotation;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.PortConfig;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Converts Docker's networks, and derives the allocation cursors that Docker does not store. */
final class NetworkConverter {
  /** Marks the ingress network of a swarm that was created before Docker Engine 17.05. */
  private static final String LEGACY_INGRESS_LABEL = "com.docker.swarm.internal";

  private NetworkConverter() {}

  /** Converts the networks, except unused ones that await deletion. */
  static List<Network> convert(DockerState docker) {
    Set<String> used =
        docker.services().stream()
            .filter(service -> !service.getPendingDelete())
            .flatMap(service -> References.networks(service.getSpec()))
            .collect(Collectors.toSet());
    return docker.networks().stream()
        .filter(network -> !network.getPendingDelete() || used.contains(network.getId()))
        .map(NetworkConverter::convert)
        .toList();
  }

  private static Network convert(docker.swarmkit.v1.Network wire) {
    var network = wire.toBuilder().clearPendingDelete();
    Annotations annotations = wire.getSpec().getAnnotations();
    if (annotations.getName().equals("ingress")
        && annotations.containsLabels(LEGACY_INGRESS_LABEL)) {
      network.getSpecBuilder().setIngress(true);
    }
    return FromWire.network(network.build());
  }

  /**
   * Returns the removed networks that tasks still refer to. Their subnets stay reserved until those
   * tasks have stopped.
   */
  static List<Network> removed(DockerState docker, List<Network> existing) {
    Set<String> seen = new HashSet<>();
    existing.forEach(network -> seen.add(network.id()));
    return docker.tasks().stream()
        .flatMap(task -> task.getNetworksList().stream())
        .map(NetworkAttachment::getNetwork)
        .filter(network -> seen.add(network.getId()))
        .map(NetworkConverter::convert)
        .toList();
  }

  /**
   * Continues allocation after the newest values, so that a value that Docker has just released is
   * reused last.
   */
  static Rotation cursors(List<Network> networks, List<Service> services) {
    Optional<Network> newest =
        networks.stream()
            .filter(network -> network.object().getSpec().getIpam().getConfigsCount() == 0)
            .filter(network -> network.object().getIpam().getConfigsCount() > 0)
            .max(Comparator.comparing(network -> network.meta().createdAt()));
    return new Rotation(
        newest.map(network -> network.object().getIpam().getConfigs(0).getSubnet()).orElse(""),
        networks.stream()
            .filter(network -> !hasChosenVxlanIds(network))
            .flatMap(network -> network.vxlanIds().stream())
            .reduce(0, Math::max),
        services.stream().flatMapToInt(NetworkConverter::assignedPorts).reduce(0, Math::max));
  }

  private static boolean hasChosenVxlanIds(Network network) {
    return network.object().getSpec().getDriverConfig().containsOptions(Network.VXLAN_IDS);
  }

  private static IntStream assignedPorts(Service service) {
    List<PortConfig> chosen = service.spec().getEndpoint().getPortsList();
    return service.endpoint().getPortsList().stream()
        .filter(port -> !chosen.contains(port))
        .mapToInt(PortConfig::getPublishedPort);
  }
}
