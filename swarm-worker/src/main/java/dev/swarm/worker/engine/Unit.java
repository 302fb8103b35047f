package dev.swarm.worker.engine;

import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.ContainerStatus;
import docker.swarmkit.v1.PortConfig;
import java.util.List;
import java.util.Objects;

/**
 * The state of a task's container or process, as reported by its engine.
 *
 * @param ports the host-mode ports, with the port numbers actually bound
 * @param warnings problems that did not stop the task; the worker adds them to the task's status
 */
@PublicApi
public record Unit(ContainerStatus container, List<PortConfig> ports, List<String> warnings) {
  public static final Unit NONE = new Unit(ContainerStatus.getDefaultInstance(), List.of());

  public Unit {
    Objects.requireNonNull(container, "container");
    ports = List.copyOf(ports);
    warnings = List.copyOf(warnings);
  }

  /** Creates a container state without warnings. */
  public Unit(ContainerStatus container, List<PortConfig> ports) {
    this(container, ports, List.of());
  }
}
