package dev.swarm.node.client;

import dev.swarm.core.spec.Durations;
import dev.swarm.core.spec.ServiceMode;
import dev.swarm.core.spec.SystemService;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RestartPolicy;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.UpdateStatus;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A service and its tasks at one moment. Decides whether the desired tasks are running or complete,
 * and explains why not.
 *
 * @param tasks all of the service's tasks, including its history
 * @param upToDate the IDs of the tasks that have the service's current spec
 * @param unavailableNodes the IDs of the nodes that are down, drained or have never registered, and
 *     of paused nodes that a global service's update skips
 */
record ServiceProgress(
    Service service, List<Task> tasks, Set<String> upToDate, Set<String> unavailableNodes) {

  static ServiceProgress read(RetryingManagerConnection retryingManagerConnection, String id) {
    Tasks api = new Tasks(retryingManagerConnection);
    List<Task> tasks = api.matching(filters -> filters.addServiceIds(id));
    Set<String> upToDate =
        api.matching(filters -> filters.addServiceIds(id).setUpToDate(true)).stream()
            .map(Task::getId)
            .collect(Collectors.toSet());
    // Read after the tasks: otherwise a rollback in between would look like convergence.
    Service service = new Services(retryingManagerConnection).byId(id);
    ServiceProgress progress = new ServiceProgress(service, tasks, upToDate, Set.of());
    if (!progress.isGlobal() && (progress.isJob() || progress.obstacle().isPresent())) {
      return progress; // the nodes cannot change the result
    }
    // The orchestrator may not have reacted yet to a node that was just drained.
    Set<String> unavailable =
        new Nodes(retryingManagerConnection)
            .list().stream()
                .filter(
                    node ->
                        !node.hasDescription()
                            || node.getStatus().getState() == NodeStatus.State.DOWN
                            || (node.getSpec().getAvailability() == NodeSpec.Availability.DRAIN
                                && !SystemService.isSet(service.getSpec()))
                            || progress.updateSkips(node))
                .map(Node::getId)
                .collect(Collectors.toSet());
    return new ServiceProgress(service, tasks, upToDate, unavailable);
  }

  private boolean updateSkips(Node node) {
    return node.getSpec().getAvailability() == NodeSpec.Availability.PAUSE
        && isGlobal()
        && !SystemService.isSet(service.getSpec())
        && tasks.stream()
            .anyMatch(
                task ->
                    task.getNodeId().equals(node.getId()) && isActive(task) && !isCurrent(task));
  }

  /**
   * Returns why deploying {@code requested} has failed permanently: a paused or rolled back update,
   * or a failed task that is not restarted.
   */
  Optional<String> failure(ServiceSpec requested) {
    UpdateStatus update = service.getUpdateStatus();
    boolean updateFailed =
        switch (update.getState()) {
          case PAUSED, ROLLBACK_PAUSED -> true;
          case ROLLBACK_STARTED, ROLLBACK_COMPLETED -> !service.getSpec().equals(requested);
          case UNKNOWN, UPDATING, COMPLETED, UNRECOGNIZED -> false;
        };
    if (updateFailed) {
      return Optional.of(
          update.getMessage()
              + TaskErrorFormatter.lines(
                  tasks.stream().filter(t -> update.getMessage().contains(t.getId())).toList()));
    }
    TaskSpec spec = service.getSpec().getTask();
    boolean restarts =
        !spec.hasRestart()
            || spec.getRestart().getCondition() != RestartPolicy.RestartCondition.NONE;
    List<Task> failed = newestPerSlot().stream().filter(TaskErrorFormatter::hasFailed).toList();
    return restarts || failed.isEmpty() || isUpdating()
        ? Optional.empty()
        : Optional.of(
            "the service's tasks failed and will not be restarted, because the restart"
                + " policy is none"
                + TaskErrorFormatter.lines(failed));
  }

  /** Returns why the service has not converged, or empty if it has. */
  Optional<String> obstacle() {
    List<Task> converged = convergedTasks();
    List<Task> active = tasks.stream().filter(this::isActive).toList();
    int desired =
        switch (ServiceMode.parse(service.getSpec())) {
          case ServiceMode.Replicated(int replicas) -> replicas;
          case ServiceMode.ReplicatedJob job -> job.completions();
          case ServiceMode.Global _, ServiceMode.GlobalJob _ ->
              Math.max(1, (int) active.stream().map(TaskErrorFormatter::name).distinct().count());
        };
    List<Task> pending = active.stream().filter(task -> !hasConverged(task)).toList();
    boolean done =
        isJob()
            ? converged.size() >= desired
            : converged.size() == desired && pending.isEmpty() && !isUpdating();
    if (done) {
      return Optional.empty();
    }
    StringBuilder reason =
        new StringBuilder(
            "%d of %d tasks %s"
                .formatted(converged.size(), desired, isJob() ? "completed" : "are running"));
    if (isUpdating()) {
      reason.append(" (").append(service.getUpdateStatus().getMessage()).append(')');
    }
    if (active.isEmpty() && isGlobal()) {
      reason.append(": no node is eligible");
    }
    return Optional.of(reason + TaskErrorFormatter.lines(explanation(converged, pending)));
  }

  List<Task> convergedTasks() {
    return tasks.stream().filter(this::hasConverged).toList();
  }

  /**
   * Returns the tasks to list in a timeout error: those pending, and the last ended task of each
   * missing replica.
   */
  private List<Task> explanation(List<Task> converged, List<Task> pending) {
    Set<String> healthy =
        converged.stream().map(TaskErrorFormatter::name).collect(Collectors.toSet());
    Stream<Task> ended =
        newestPerSlot(TaskErrorFormatter::hasEnded).stream()
            .filter(task -> !healthy.contains(TaskErrorFormatter.name(task)));
    return Stream.concat(ended, pending.stream()).distinct().toList();
  }

  private List<Task> newestPerSlot() {
    return newestPerSlot(_ -> true);
  }

  private List<Task> newestPerSlot(Predicate<Task> filter) {
    Map<String, Task> newest = new HashMap<>();
    tasks.stream()
        .filter(task -> isCurrent(task) && task.getDesiredState() != TaskState.REMOVE)
        .filter(filter)
        .sorted(Comparator.comparing(task -> Durations.toJava(task.getMeta().getCreatedAt())))
        .forEach(task -> newest.put(TaskErrorFormatter.name(task), task));
    return List.copyOf(newest.values());
  }

  private boolean hasConverged(Task task) {
    TaskState state = task.getStatus().getState();
    return isCurrent(task)
        && (isJob()
            ? state == TaskState.COMPLETE
            : state == TaskState.RUNNING
                && isActive(task)
                && !unavailableNodes.contains(task.getNodeId()));
  }

  private boolean isActive(Task task) {
    // A global service's task cannot move to another node, so waiting for it is pointless.
    boolean stranded =
        isGlobal()
            && unavailableNodes.contains(task.getNodeId())
            && !TaskErrorFormatter.hasEnded(task);
    return task.getDesiredStateValue() < TaskState.SHUTDOWN_VALUE
        && !stranded
        && (!isJob() || isCurrent(task));
  }

  private boolean isCurrent(Task task) {
    return isJob()
        ? task.getJobIteration().equals(service.getJobStatus().getJobIteration())
        : upToDate.contains(task.getId());
  }

  private boolean isGlobal() {
    return ServiceMode.parse(service.getSpec()).isGlobal();
  }

  private boolean isJob() {
    return ServiceMode.parse(service.getSpec()).isJob();
  }

  private boolean isUpdating() {
    UpdateState state = service.getUpdateStatus().getState();
    return state == UpdateState.UPDATING || state == UpdateState.ROLLBACK_STARTED;
  }
}
