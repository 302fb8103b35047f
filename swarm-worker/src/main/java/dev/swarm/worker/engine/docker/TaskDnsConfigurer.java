package dev.swarm.worker.engine.docker;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.network.Ipv4;
import dev.swarm.worker.network.Places;
import dev.swarm.worker.network.names.DnsDefaults;
import dev.swarm.worker.network.names.HostsFile;
import docker.swarmkit.v1.Task;
import java.util.Comparator;
import java.util.List;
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
   * Returns the endpoint settings for connecting a container to {@code network}. For ingress, they
   * include the path of the container's hosts file, so that the network plugin can keep the ingress
   * address out of that file.
   */
  ObjectNode endpoint(Task task, String containerId, ContainerNetwork network) {
    ObjectNode endpoint = network.endpoint();
    if (isIngress(task, network)) {
      endpoint
          .withObject("/DriverOpts")
          .put(HostsFile.OPTION, HostsFile.path(engineRoot(), containerId));
    }
    return endpoint;
  }

  private static boolean isIngress(Task task, ContainerNetwork network) {
    return Places.of(task).stream()
        .filter(attachment -> attachment.getNetwork().getSpec().getIngress())
        .map(attachment -> Places.address(attachment).map(Ipv4::toString))
        .anyMatch(Optional.of(network.address())::equals);
  }

  /** Not cached: the engine may have been restarted with another data root. */
  private String engineRoot() {
    return api.get("/info").path("DockerRootDir").asText();
  }
}
