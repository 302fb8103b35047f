package dev.swarm.core.progress;

import dev.swarm.core.model.Attempt;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Computes a service's progress from lists of tasks and nodes, for Docker Engine managers, which do
 * not report it. It remembers what those lists lack: when a task started to run on the caller's
 * clock, and the failed tasks that have left the history. Not thread-safe.
 */
public final class PolledService {
  private static final int FAILURES_KEPT_MAX = 1000;

  private final Map<TaskId, Task> failed = new HashMap<>();
  private final Map<String, Instant> runningSince = new HashMap<>();
  private final Set<TaskId> current = new HashSet<>();
  private ServiceSpec spec = ServiceSpec.getDefaultInstance();

  /**
   * The responses of one poll. Read the service last: otherwise a rollback between the requests
   * would look like convergence.
   *
   * @param upToDate the tasks that match the filter of that name
   */
  public record Poll(
      List<docker.swarmkit.v1.Task> tasks,
      List<docker.swarmkit.v1.Task> upToDate,
      List<docker.swarmkit.v1.Node> nodes,
      docker.swarmkit.v1.Service service) {}

  public ServiceProgress progress(ServiceProgressRequest request, Poll poll, Instant now) {
    Service service = FromWire.service(poll.service());
    current.retainAll(service.spec().equals(spec) ? failed.keySet() : Set.of());
    spec = service.spec();
    Map<TaskId, Task> tasks = new LinkedHashMap<>(failed);
    Stream.concat(poll.tasks().stream(), poll.upToDate().stream())
        .map(task -> task(service, task, now))
        .forEach(task -> tasks.put(task.id(), task));
    poll.upToDate().stream()
        .filter(task ->
            !service.mode().isJob()
                || task.getJobIteration().equals(poll.service().getJobStatus().getJobIteration()))
        .forEach(task -> current.add(new TaskId(task.getId())));
    for (Task task : tasks.values()) {
      if (ServiceObservation.hasFailed(task)
          && (failed.size() < FAILURES_KEPT_MAX || failed.containsKey(task.id()))) {
        failed.put(task.id(), task);
      }
    }
    Map<NodeId, Node> nodes = new HashMap<>();
    poll.nodes().forEach(node -> nodes.put(new NodeId(node.getId()), FromWire.node(node, now)));
    var seen =
        new ServiceObservation(
            service,
            tasks.values().stream().sorted(ServiceObservation.BY_AGE).toList(),
            task -> current.contains(task.id()),
            id -> Optional.ofNullable(nodes.get(id)),
            nodes.values());
    return new ServiceConvergence(seen, request, now).progress();
  }

  private Task task(Service service, docker.swarmkit.v1.Task wire, Instant now) {
    NodeId node = new NodeId(wire.getNodeId());
    TaskStatus status = FromWire.status(wire.getStatus());
    Instant running =
        status.state() == TaskState.RUNNING
            ? runningSince.computeIfAbsent(wire.getId(), key -> now)
            : Instant.EPOCH;
    return new Task(
        new TaskId(wire.getId()),
        FromWire.meta(wire.getMeta()),
        service.template(),
        service.mode().isGlobal()
            ? new Slot.OnNode(node)
            : new Slot.Replica((int) wire.getSlot() + (service.mode().isJob() ? 1 : 0)),
        node,
        TaskState.ofNumber(wire.getDesiredStateValue()),
        status,
        List.of(),
        List.of(),
        Attempt.FIRST.runningAt(running.toEpochMilli()));
  }
}
