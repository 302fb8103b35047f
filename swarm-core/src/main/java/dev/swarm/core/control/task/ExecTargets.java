package dev.swarm.core.control.task;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.node.NodeQueries;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.core.model.wire.ExecProtocol;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ExecStart;
import docker.swarmkit.v1.NodeDescription;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Selects the task in which {@code swarm exec} runs a command. */
public final class ExecTargets {
  private final Snapshot snapshot;

  public ExecTargets(Snapshot snapshot) {
    this.snapshot = snapshot;
  }

  /**
   * The tasks that a target names.
   *
   * @param what such as {@code service web}, for errors
   */
  private record Candidates(String what, List<Task> tasks) {}

  /**
   * Returns the running task that {@code target} names. Among several, prefers a task that can run
   * the command and is not shutting down, and then the lowest slot.
   *
   * @param target a service, {@code SERVICE.SLOT} or a task, by name, ID or ID prefix, or a
   *     project's {@code container_name}
   * @param node if not empty, the name, ID or ID prefix of the task's node
   */
  public Task select(String target, String node) throws RejectedException {
    return select(target, node, task -> true);
  }

  /** Like {@link #select(String, String)}, among the eligible tasks. */
  public Task select(String target, String node, Predicate<Task> eligible)
      throws RejectedException {
    Candidates candidates = candidates(target);
    Optional<NodeId> on =
        node.isEmpty() ? Optional.empty() : Optional.of(NodeQueries.resolve(snapshot, node));
    List<Task> placed =
        candidates.tasks().stream()
            .filter(eligible)
            .filter(task -> on.isEmpty() || task.node().equals(on.get()))
            .toList();
    return placed.stream()
        .filter(ExecTargets::hasProcess)
        .filter(task -> placed.size() == 1 || !isAbandoned(task))
        .min(preference())
        .orElseThrow(() -> notRunning(candidates, placed, on));
  }

  /** Rejects a request whose options the task's node would ignore. */
  public void requireSupport(Task task, ExecStart start) throws RejectedException {
    if (ExecProtocol.needsTaskAccess(start)) {
      Optional<String> obstacle = taskAccessObstacle(task);
      if (obstacle.isPresent()) {
        throw new RejectedException(Refuse.precondition(obstacle.get()));
      }
      return;
    }
    if (start.getMainProcess() && !ExecLabels.awaitsClient(task.template().service())) {
      throw new RejectedException(
          Refuse.precondition(
              "task " + name(task) + " does not wait for a client; specify a command"));
    }
    boolean supported =
        task.template().spec().hasContainer()
            && snapshot
                .nodes()
                .find(task.node())
                .filter(node -> ExecLabels.isSupportedBy(node.description().getEngine()))
                .isPresent();
    if (ExecProtocol.hasNodeOptions(start) && !supported) {
      throw new RejectedException(
          Refuse.precondition(
              "node %s cannot set a user, variables or a working directory for task %s, or detach: that requires a container, and a current Swarm daemon without --no-exec; upgrade the node, or omit the options"
                  .formatted(snapshot.nodeName(task.node()), name(task))));
    }
  }

  /** Returns why a port cannot be forwarded to the task, or a debug container started beside it. */
  private Optional<String> taskAccessObstacle(Task task) {
    ClusterFeature feature = ClusterFeature.TASK_ACCESS;
    if (!snapshot.has(feature)) {
      return Optional.of(feature.refusal());
    }
    if (!task.template().spec().hasContainer()) {
      return Optional.of("task " + name(task) + " is not a container");
    }
    NodeDescription node =
        snapshot
            .nodes()
            .find(task.node())
            .map(Node::description)
            .orElse(NodeDescription.getDefaultInstance());
    String where = "task %s is on node %s".formatted(name(task), snapshot.nodeName(task.node()));
    if (!feature.isIn(node.getFeatureLevel())) {
      return Optional.of(
          where
              + ", which runs Docker Engine or a Swarm daemon older than 0.5.0; upgrade the node,"
              + " or select a task on another node");
    }
    return ExecLabels.isSupportedBy(node.getEngine())
        ? Optional.empty()
        : Optional.of(
            where + ", which has exec disabled (daemon option --no-exec) or uses a custom engine");
  }

  /** A task with a health check stays in state Starting until it is healthy. */
  private static boolean hasProcess(Task task) {
    return task.state() == TaskState.RUNNING || task.state() == TaskState.STARTING;
  }

  /** Such a task keeps its last reported state. An error about its node would mislead. */
  private boolean isAbandoned(Task task) {
    return !task.isRunnable()
        && snapshot.nodes().find(task.node()).filter(Node::isDown).isPresent();
  }

  private Comparator<Task> preference() {
    return Comparator.comparing((Task task) -> !isOnReadyNativeNode(task))
        .thenComparing(task -> !task.isRunnable())
        .thenComparing(task -> task.state() != TaskState.RUNNING)
        .thenComparing(Task::slot)
        .thenComparing(Task::id);
  }

  private boolean isOnReadyNativeNode(Task task) {
    return snapshot.nodes().find(task.node()).filter(Node::isReady).stream()
        .flatMap(node -> node.description().getEngine().getPluginsList().stream())
        .anyMatch(plugin -> plugin.getType().equals(Node.RUNTIME_PLUGIN));
  }

  private RejectedException notRunning(
      Candidates candidates, List<Task> placed, Optional<NodeId> on) {
    String where = on.map(node -> " on node " + snapshot.nodeName(node)).orElse("");
    String detail =
        placed.size() == 1
            ? "; the task's state is " + placed.getFirst().state().name().toLowerCase(Locale.ROOT)
            : "";
    return new RejectedException(
        new Rejection(
            Rejection.Kind.FAILED_PRECONDITION,
            candidates.what() + " is not running" + where + detail));
  }

  private Candidates candidates(String target) throws RejectedException {
    Optional<Candidates> exact =
        snapshot
            .serviceNamed(target)
            .or(() -> snapshot.services().find(new ServiceId(target)))
            .map(this::of)
            .or(() -> snapshot.tasks().find(new TaskId(target)).map(ExecTargets::of))
            .or(() -> byTaskName(target));
    if (exact.isPresent()) {
      return exact.get();
    }
    List<Service> named =
        snapshot.services().stream()
            .filter(service ->
                target.equals(
                    service.spec().getAnnotations().getLabelsMap().get(ExecLabels.CONTAINER_NAME)))
            .toList();
    if (named.size() > 1) {
      throw new RejectedException(
          Rejection.invalid(
              "several services have the container name %s; specify one of %s"
                  .formatted(
                      target,
                      named.stream()
                          .map(Service::name)
                          .sorted()
                          .collect(Collectors.joining(", ")))));
    }
    if (!named.isEmpty()) {
      return of(named.getFirst());
    }
    List<Candidates> byPrefix =
        Stream.concat(
                snapshot.services().stream()
                    .filter(service -> service.id().value().startsWith(target))
                    .map(this::of),
                snapshot.tasks().stream()
                    .filter(task -> task.id().value().startsWith(target))
                    .map(ExecTargets::of))
            .limit(2)
            .toList();
    return only(byPrefix, "service or task", target);
  }

  /** Resolves {@code web.1}, {@code web.NODE-ID} and the container name {@code web.1.TASK-ID}. */
  private Optional<Candidates> byTaskName(String target) {
    int dot = target.indexOf('.');
    if (dot < 0) {
      return Optional.empty();
    }
    return snapshot
        .serviceNamed(target.substring(0, dot))
        .map(service ->
            tasksOf(service).filter(task -> (name(task) + ".").startsWith(target + ".")).toList())
        .filter(tasks -> !tasks.isEmpty())
        .map(tasks -> new Candidates("task " + target, tasks));
  }

  private Candidates of(Service service) {
    return new Candidates(
        "service " + service.spec().getAnnotations().getName(), tasksOf(service).toList());
  }

  private static Candidates of(Task task) {
    return new Candidates("task " + name(task), List.of(task));
  }

  private Stream<Task> tasksOf(Service service) {
    return snapshot.tasksOf(service.id()).slots().keys().stream()
        .flatMap(slot -> snapshot.tasksIn(service.id(), slot).stream());
  }

  private static <T> T only(List<T> found, String kind, String reference) throws RejectedException {
    if (found.size() == 1) {
      return found.getFirst();
    }
    throw new RejectedException(
        found.isEmpty()
            ? Rejection.notFound(kind + " " + reference + " not found")
            : Rejection.invalid(kind + " " + reference + " is ambiguous; use the full ID"));
  }

  /** Returns the task's name, which is also the name of its container. */
  public static String name(Task task) {
    return TaskViews.name(task);
  }
}
