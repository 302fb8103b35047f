package dev.swarm.core.loop.adopt;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Attempt;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Claim;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.Counts;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.RestartPolicy;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.core.store.SlotTasks;
import dev.swarm.core.store.SnapshotImage.SlotHistory;
import docker.swarmkit.v1.GenericResource;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Converts Docker's tasks and groups them into slots. Docker keeps restart counts only in memory,
 * so they are rebuilt from each slot's task history.
 */
final class TaskConverter {
  private static final Comparator<docker.swarmkit.v1.Task> OLDEST_FIRST =
      Comparator.comparing(
              (docker.swarmkit.v1.Task task) -> Durations.toJava(task.getMeta().getCreatedAt()))
          .thenComparingLong(task -> task.getMeta().getVersion().getIndex())
          .thenComparing(docker.swarmkit.v1.Task::getId);

  private final List<docker.swarmkit.v1.Task> originals;
  private final Map<String, Service> services = new HashMap<>();
  private final Set<NodeId> availableNodes = new HashSet<>();
  private final TaskTemplateResolver templates;

  record Result(List<Task> tasks, List<SlotHistory> slots) {}

  private record SlotKey(String service, Slot slot) {}

  TaskConverter(DockerState docker, List<Service> services) {
    originals = docker.tasks();
    templates = new TaskTemplateResolver(docker);
    services.forEach(service -> this.services.put(service.id().value(), service));
    docker.nodes().stream()
        .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
        .filter(node -> node.getSpec().getAvailability() == NodeSpec.Availability.ACTIVE)
        .forEach(node -> availableNodes.add(new NodeId(node.getId())));
  }

  /**
   * Converts all tasks.
   *
   * @param editSlot changes the tasks of one slot, oldest first, without affecting its restart
   *     count
   */
  Result convert(UnaryOperator<List<Task>> editSlot) {
    Map<SlotKey, List<docker.swarmkit.v1.Task>> bySlot = new LinkedHashMap<>();
    for (var task : originals.stream().filter(this::isWanted).sorted(OLDEST_FIRST).toList()) {
      bySlot
          .computeIfAbsent(new SlotKey(task.getServiceId(), slot(task)), key -> new ArrayList<>())
          .add(task);
    }
    List<Task> all = new ArrayList<>();
    List<SlotHistory> slots = new ArrayList<>();
    bySlot.forEach((key, history) -> {
      Service service = services.get(key.service());
      List<Task> tasks = new ArrayList<>();
      for (var wire : history) {
        tasks.add(convert(wire, key.slot(), service, tasks.isEmpty() ? null : tasks.getLast()));
      }
      List<Task> edited = editSlot.apply(tasks);
      all.addAll(edited);
      slots.add(
          new SlotHistory(
              new ServiceId(key.service()),
              key.slot(),
              new SlotTasks(
                  edited.stream().map(Task::id).toList(),
                  service == null ? List.of() : restarts(service, history, tasks),
                  service == null ? 0 : service.template().specVersion())));
    });
    return new Result(all, slots);
  }

  /** No controller would advance a task without a service that has not reached its node. */
  private boolean isWanted(docker.swarmkit.v1.Task task) {
    return services.containsKey(task.getServiceId())
        || (!task.getNodeId().isEmpty()
            && !TaskState.ofNumber(task.getStatus().getStateValue()).isBefore(TaskState.ASSIGNED));
  }

  private Slot slot(docker.swarmkit.v1.Task task) {
    Service service = services.get(task.getServiceId());
    if (service == null ? task.getSlot() == 0 : service.mode().isGlobal()) {
      return new Slot.OnNode(new NodeId(task.getNodeId()));
    }
    // Docker numbers the completions of a job from 0.
    boolean job =
        service == null
            ? task.hasJobIteration()
            : service.mode() instanceof ServiceMode.ReplicatedJob;
    return new Slot.Replica(Math.max(1, Counts.of(task.getSlot() + (job ? 1 : 0))));
  }

  private Task convert(
      docker.swarmkit.v1.Task wire, Slot slot, @Nullable Service service, @Nullable Task previous) {
    TaskTemplate template = templates.resolve(wire, service);
    TaskStatus status = FromWire.status(wire.getStatus());
    if (status.state() == TaskState.NEW) {
      // Docker's allocator would advance it; here the scheduler allocates.
      status = TaskStatus.of(TaskState.PENDING, status.at(), "pending task scheduling");
    }
    boolean assigned = !status.state().isBefore(TaskState.ASSIGNED);
    boolean restart =
        previous != null && endedByItself(previous) && previous.template().runsLike(template);
    return new Task(
        new TaskId(wire.getId()),
        FromWire.meta(wire.getMeta()),
        template,
        slot,
        new NodeId(wire.getNodeId()),
        TaskState.ofNumber(wire.getDesiredStateValue()),
        status,
        assigned ? attachments(wire) : List.of(),
        assigned ? claims(wire) : List.of(),
        attempt(wire, status, restart));
  }

  private static List<Attachment> attachments(docker.swarmkit.v1.Task wire) {
    return wire.getNetworksList().stream()
        .map(on -> new Attachment(on.getNetwork().getId(), on.getAddressesList()))
        .toList();
  }

  private static List<Claim> claims(docker.swarmkit.v1.Task wire) {
    return wire.getAssignedGenericResourcesList().stream().map(TaskConverter::claim).toList();
  }

  private static Claim claim(GenericResource resource) {
    return resource.hasNamedResourceSpec()
        ? new Claim(
            resource.getNamedResourceSpec().getKind(),
            resource.getNamedResourceSpec().getValue(),
            1)
        : new Claim(
            resource.getDiscreteResourceSpec().getKind(),
            "",
            Counts.of(resource.getDiscreteResourceSpec().getValue()));
  }

  /**
   * Docker records only the time of a task's last state change. An ended task that had a container
   * counts as having run since its creation, so that its node is known to hold its local volumes.
   */
  private static Attempt attempt(docker.swarmkit.v1.Task wire, TaskStatus status, boolean restart) {
    Meta meta = FromWire.meta(wire.getMeta());
    Instant changed =
        wire.getStatus().hasAppliedAt()
            ? Durations.toJava(wire.getStatus().getAppliedAt())
            : status.at();
    long changedAt = Math.min(changed.toEpochMilli(), meta.updatedAtMillis());
    Attempt attempt = Attempt.after(restart, 0, Cause.Plain.NONE);
    if (status.state() == TaskState.RUNNING) {
      return attempt.runningAt(changedAt);
    }
    if (!status.state().isTerminal()) {
      return attempt;
    }
    boolean ran = status.state() != TaskState.REJECTED && !status.run().containerId().isEmpty();
    return attempt.runningAt(ran ? meta.createdAtMillis() : 0).endedAt(changedAt);
  }

  private static boolean endedByItself(Task task) {
    return task.state() == TaskState.COMPLETE
        || task.state() == TaskState.FAILED
        || task.state() == TaskState.REJECTED;
  }

  /** Returns the restart times that count against the service's restart limit. */
  private List<Instant> restarts(
      Service service, List<docker.swarmkit.v1.Task> history, List<Task> tasks) {
    RestartPolicy policy = service.template().policy().restart();
    Task newest = tasks.getLast();
    if (policy.maxAttempts() == 0 || !service.template().runsLike(newest.template())) {
      return List.of();
    }
    int kept = Math.min(policy.maxAttempts(), SlotTasks.RESTARTS_MAX);
    if (wasGivenUp(service, tasks)) {
      // The history may no longer show every attempt.
      return Collections.nCopies(kept, newest.endedAt());
    }
    List<Instant> restarts = new ArrayList<>();
    for (int i = 0; i < tasks.size(); i++) {
      if (tasks.get(i).attempt().restart()
          && history.get(i).getSpecVersion().equals(history.getLast().getSpecVersion())) {
        restarts.add(tasks.get(i).meta().createdAt());
      }
    }
    return List.copyOf(restarts.subList(Math.max(0, restarts.size() - kept), restarts.size()));
  }

  /**
   * Whether Docker's restart policy declined to restart the slot's last task. Docker marks an ended
   * task for shutdown in the transaction that creates its replacement.
   */
  private boolean wasGivenUp(Service service, List<Task> tasks) {
    Task newest = tasks.getLast();
    return !service.mode().isJob()
        && endedByItself(newest)
        && newest.desired() == TaskState.SHUTDOWN
        && tasks.stream().noneMatch(Task::isRunnable)
        && (newest.slot() instanceof Slot.Replica || availableNodes.contains(newest.node()));
  }
}
