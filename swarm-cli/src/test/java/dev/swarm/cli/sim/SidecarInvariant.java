package dev.swarm.cli.sim;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Annotations;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that each sidecar's task is bound to a task of its owner on the same node, permanently.
 * Also relates owners to sidecars for other checks, independently of the production code.
 */
final class SidecarInvariant implements InvariantChecker.Invariant {
  static final String APART = "is not beside a task of its owner";
  private static final String LABEL = "dev.swarm.sidecar-of";

  private final Simulation simulation;

  SidecarInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  static boolean isSidecar(Annotations service) {
    return service.containsLabels(LABEL);
  }

  static Optional<Service> owner(Snapshot now, Service sidecar) {
    return now.serviceNamed(sidecar.spec().getAnnotations().getLabelsOrDefault(LABEL, ""));
  }

  /** Returns the service's sidecars, and theirs. */
  static List<Service> sidecars(Snapshot now, Service owner) {
    return now.services().stream()
        .filter(other ->
            other.spec().getAnnotations().getLabelsOrDefault(LABEL, "").equals(owner.name()))
        .flatMap(sidecar -> Stream.concat(Stream.of(sidecar), sidecars(now, sidecar).stream()))
        .toList();
  }

  /** Whether the service writes data, so that its owner neither starts first nor multiplies it. */
  static boolean writes(Service service) {
    return Mounts.written(service.spec().getTask()).findAny().isPresent();
  }

  static boolean hasWritingSidecar(Snapshot now, Service owner) {
    return sidecars(now, owner).stream().anyMatch(SidecarInvariant::writes);
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    for (Task task : after.tasks().values()) {
      Task old = before.tasks().get(task.id());
      if (old != null && old.occupiesNode()) {
        if (!old.attempt().ownerTask().equals(task.attempt().ownerTask())) {
          simulation.reportViolation("task %s changes its owner's task".formatted(task.id()));
        }
      } else if (task.occupiesNode()
          && isSidecar(task.template().service())
          && !isBeside(before, after, task)) {
        simulation.reportViolation("task %s %s".formatted(task.id(), APART));
      }
    }
  }

  private boolean isBeside(Snapshot before, Snapshot after, Task task) {
    String owner = task.template().service().getLabelsOrThrow(LABEL);
    return simulation.host(task.node()).filter(host -> !host.engine().isNative()).isEmpty()
        && Stream.of(before, after)
            .flatMap(state -> state.tasks().find(task.attempt().ownerTask()).stream())
            .anyMatch(joined ->
                joined.node().equals(task.node())
                    && joined.template().service().getName().equals(owner));
  }
}
