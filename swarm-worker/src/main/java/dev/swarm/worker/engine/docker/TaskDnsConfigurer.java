package dev.swarm.worker.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.network.Ipv4;
import dev.swarm.worker.network.Places;
import dev.swarm.worker.network.names.DnsDefaults;
import dev.swarm.worker.network.names.HostsFile;
import docker.swarmkit.v1.Task;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Adjusts a task container's DNS options and network order, so that its resolv.conf and /etc/hosts
 * look as in Docker's swarm mode. Thread-safe.
 */
final class TaskDnsConfigurer {
  private final EngineApi api;
  private final DnsDefaults defaults;

  TaskDnsConfigurer(EngineApi api, DnsDefaults defaults) {
    this.api = api;
    this.defaults = defaults;
  }

  /**
   * Adds Docker Engine's default DNS options if the task uses this daemon's DNS server, because the
   * engine then omits them.
   */
  Task withDefaultOptions(Task task, List<ContainerNetwork> networks) {
    if (networks.stream().allMatch(network -> network.resolver().isEmpty())) {
      return task;
    }
    List<String> own = task.getSpec().getContainer().getDnsConfig().getOptionsList();
    Task.Builder changed = task.toBuilder();
    changed
        .getSpecBuilder()
        .getContainerBuilder()
        .getDnsConfigBuilder()
        .clearOptions()
        .addAllOptions(defaults.options(own));
    return changed.build();
  }

  /**
   * Sorts the ingress and built-in networks last. If another network comes first, ingress is
   * connected after the container is created: keeping the ingress address out of /etc/hosts needs
   * the container's ID.
   */
  static List<ContainerNetwork> ingressLast(Task task, List<ContainerNetwork> networks) {
    return networks.stream()
        .sorted(Comparator.comparing(network -> network.predefined() || isIngress(task, network)))
        .toList();
  }

  /**
   * Returns, by network name, the driver option that has the network plugin correct the container's
   * hosts file. Networks that need no correction are absent.
   *
   * @param networks sorted by {@link #ingressLast}
   */
  Map<String, ObjectNode> hostsFileOptions(
      Task task, String containerId, List<ContainerNetwork> networks) {
    List<ContainerNetwork> overlays =
        networks.stream().filter(network -> !network.address().isEmpty()).toList();
    if (overlays.isEmpty()) {
      return Map.of();
    }
    // Not cached: the engine may have been restarted with another version or data root.
    JsonNode info = api.get("/info");
    String path = HostsFile.path(info.path("DockerRootDir").asText(), containerId);
    Map<String, ObjectNode> options = new HashMap<>();
    for (ContainerNetwork network : overlays) {
      ObjectNode option = EngineApi.JSON.createObjectNode();
      if (isIngress(task, network) && !network.equals(networks.getFirst())) {
        options.put(network.network(), option.put(HostsFile.OPTION, path));
      } else if (HostsFile.hasMappedAddresses(info.path("ServerVersion").asText())) {
        options.put(network.network(), option.put(HostsFile.UNMAP_OPTION, path));
      }
    }
    return options;
  }

  private static boolean isIngress(Task task, ContainerNetwork network) {
    return Places.of(task).stream()
        .filter(attachment -> attachment.getNetwork().getSpec().getIngress())
        .map(attachment -> Places.address(attachment).map(Ipv4::toString))
        .anyMatch(Optional.of(network.address())::equals);
  }
}
