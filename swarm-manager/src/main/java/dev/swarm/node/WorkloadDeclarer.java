package dev.swarm.node;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Declares a node's workloads once in each swarm that the node manages. A declaration after each
 * election would let an outdated copy set its secrets again.
 */
final class WorkloadDeclarer implements Consumer<LocalRole> {
  private final SwarmNode node;
  private final List<Workload> workloads;
  private final Map<Workload, String> declaredIn = new HashMap<>();

  WorkloadDeclarer(SwarmNode node, List<Workload> workloads) {
    Optional<String> problem = problem(workloads);
    if (problem.isPresent()) {
      throw new InvalidRequestException("cannot start the node: " + problem.get());
    }
    this.node = node;
    this.workloads = workloads;
  }

  /** Returns why no node can start with these workloads. */
  static Optional<String> problem(List<Workload> workloads) {
    Set<String> names = new HashSet<>();
    for (Workload workload : workloads) {
      if (!names.add(workload.name().toLowerCase(Locale.ROOT))) {
        return Optional.of(
            "two workloads have the name '%s'; rename one of them".formatted(workload.name()));
      }
      Optional<Rejection> problem = workload.problem();
      if (problem.isPresent()) {
        return Optional.of(
            "the workload '%s' is invalid: %s".formatted(workload.name(), problem.get().message()));
      }
    }
    return Optional.empty();
  }

  /** A workload that fails does not hold up the others. */
  @Override
  public void accept(LocalRole role) {
    Optional<String> swarm = node.clusterId();
    if (!role.isManager() || swarm.isEmpty()) {
      return;
    }
    SwarmException failure = null;
    for (Workload workload : workloads) {
      try {
        if (!swarm.get().equals(declaredIn.get(workload))) {
          workload.declare(node.client());
          declaredIn.put(workload, swarm.get());
        }
      } catch (RuntimeException e) {
        var next =
            new SwarmException(
                "cannot declare the workload '%s': %s".formatted(workload.name(), Reason.of(e)), e);
        if (failure != null) {
          next.addSuppressed(failure);
        }
        failure = next;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
