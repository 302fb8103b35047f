package dev.swarm.core.control.service;

import dev.swarm.core.model.Node;
import dev.swarm.core.spec.RescheduleDelay;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Collects the warnings about a service that was created or updated. */
public final class ServiceWarnings {
  private ServiceWarnings() {}

  /**
   * Returns the warnings. The suppliers are called only if a warning depends on them.
   *
   * @param networks the service's networks, by ID
   * @param rescheduleDefault the swarm's {@code --reschedule-after} value
   * @param exists whether a service with a given name exists
   */
  public static List<String> of(
      docker.swarmkit.v1.Service service,
      Map<String, docker.swarmkit.v1.Network> networks,
      Supplier<List<Node>> nodes,
      Supplier<Optional<RescheduleDelay>> rescheduleDefault,
      Predicate<String> exists) {
    List<String> warnings = new ArrayList<>(AttachmentWarnings.of(service.getSpec(), networks));
    LocalVolumeWarning.of(service.getSpec(), nodes, rescheduleDefault).ifPresent(warnings::add);
    MountWarnings.ofStartFirst(service.getSpec()).ifPresent(warnings::add);
    HostAddressWarning.of(service, nodes).ifPresent(warnings::add);
    warnings.addAll(SchedulingWarnings.of(service.getSpec(), nodes, exists));
    return warnings;
  }
}
