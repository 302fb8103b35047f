package dev.swarm.core.store;

import dev.swarm.core.model.Claim;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.NodePort;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.store.NodeTasks.Failure;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A mutable builder for {@link NodeTasks}: the tasks on one node, their resource use and their
 * recent failures.
 */
final class NodeTasksBuilder {
  final Table.Builder<TaskId, TaskId> tasks;
  private final Table.Builder<ServiceId, Integer> perService;
  private final Table.Builder<NodePort, Integer> ports;
  private final Table.Builder<Claim, Integer> generic;
  private long nanoCpus;
  private long memoryBytes;
  private int active;
  private List<Failure> failures;
  private @Nullable Node node;

  NodeTasksBuilder(NodeTasks base) {
    tasks = base.tasks().edit();
    NodeLoad load = base.load();
    perService = load.perService().edit();
    ports = load.ports().edit();
    generic = load.generic().edit();
    nanoCpus = load.nanoCpus();
    memoryBytes = load.memoryBytes();
    active = load.active();
    failures = base.failures();
    node = base.node();
  }

  @Nullable Node node() {
    return node;
  }

  void put(@Nullable Node newest) {
    node = newest;
    forgetGone();
  }

  private void forgetGone() {
    if (node == null && tasks.isEmpty()) {
      failures = List.of();
    }
  }

  void remove(Task task) {
    tasks.remove(task.id());
    count(task, -1);
    forgetGone();
  }

  /**
   * Adds a task's reservations and host ports to the node's totals, or subtracts them if {@code
   * sign} is -1.
   */
  void count(Task task, int sign) {
    if (!task.occupiesNode()) {
      return;
    }
    TaskPolicy policy = task.template().policy();
    for (NodePort port : policy.hostPorts()) {
      Tables.add(ports, port, sign);
    }
    for (Claim claim : task.claims()) {
      Tables.add(generic, new Claim(claim.kind(), claim.name(), 1), sign * claim.count());
    }
    if (!StoppingTasks.isDraining(task)) {
      nanoCpus += sign * policy.nanoCpus();
      memoryBytes += sign * policy.memoryBytes();
    }
    if (task.isRunnable()) {
      active += sign;
      Tables.add(perService, task.serviceId(), sign);
    }
  }

  void failed(Task task, Instant at) {
    failures = NodeTasks.withFailure(failures, task, at);
  }

  void restoreFailures(List<Failure> restored) {
    failures = restored;
  }

  boolean isEmpty() {
    return node == null && tasks.isEmpty();
  }

  NodeTasks build() {
    return new NodeTasks(
        node,
        tasks.build(),
        new NodeLoad(
            nanoCpus, memoryBytes, active, perService.build(), ports.build(), generic.build()),
        failures);
  }
}
