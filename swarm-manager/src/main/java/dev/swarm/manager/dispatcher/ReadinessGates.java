package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.network.route.SiteRoutes;
import dev.swarm.core.store.Handovers;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ReadinessGate;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the gate that a project's new task must pass while another task serves. */
final class ReadinessGates {
  /** A published range can have thousands of ports. */
  private static final int PORTS_MAX = 64;

  private ReadinessGates() {}

  /** Returns empty if the task replaces no serving task, or if its node has no gates. */
  static Optional<ReadinessGate> of(Snapshot snapshot, Task task) {
    Service service = snapshot.services().get(task.serviceId());
    if (service == null
        || !task.state().isBefore(TaskState.RUNNING)
        || snapshot.nodes().find(task.node()).filter(Handovers::hasGates).isEmpty()) {
      return Optional.empty();
    }
    return Handovers.servingMeanwhile(snapshot, service, task)
        .map(old -> gate(snapshot, service, task, old));
  }

  private static ReadinessGate gate(Snapshot snapshot, Service service, Task task, Task old) {
    ReadinessGate.Builder gate =
        ReadinessGate.newBuilder()
            .setMonitor(Durations.toWire(UpdateRules.policy(service).monitor()))
            .addAllRoutedPorts(routedPorts(snapshot, service, task));
    List<PortConfig> before = published(old).toList();
    for (PortConfig port : published(task).limit(PORTS_MAX).toList()) {
      before.stream()
          .filter(earlier -> earlier.getPublishedPort() == port.getPublishedPort())
          .findFirst()
          .ifPresent(earlier -> gate.putPublishedPorts(target(port), target(earlier)));
    }
    List<String> networks = task.networks().stream().map(Attachment::network).toList();
    old.networks().stream()
        .filter(attachment -> networks.contains(attachment.network()))
        .forEach(attachment -> gate.addAllOldAddresses(attachment.addresses()));
    return gate.build();
  }

  private static List<Integer> routedPorts(Snapshot snapshot, Service service, Task task) {
    ServiceSpec spec = service.at(task.slot()).spec();
    SiteRoutes routes = SiteRoutes.of(snapshot, spec);
    return routes
        .all()
        .filter(routes::forwards)
        .map(DomainRoute::port)
        .distinct()
        .limit(PORTS_MAX)
        .toList();
  }

  private static Stream<PortConfig> published(Task task) {
    return task.template().endpoint().getPortsList().stream()
        .filter(port -> port.getProtocol() == PortConfig.Protocol.TCP);
  }

  private static int target(PortConfig port) {
    return port.getTargetPort() == 0 ? port.getPublishedPort() : port.getTargetPort();
  }
}
