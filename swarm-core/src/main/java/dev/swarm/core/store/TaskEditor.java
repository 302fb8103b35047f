package dev.swarm.core.store;

import dev.swarm.core.model.Attempt;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.KeptVolumes;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.v1.AnonymousVolume;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.PortStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the Raft log changes that create, assign, update or remove tasks, while the next
 * in-memory cluster state is built.
 */
final class TaskEditor {
  /**
   * The status messages that agents report most often. Tasks share these strings, to save memory.
   */
  private static final Map<String, String> COMMON_MESSAGES =
      Stream.of("started", "shutdown", "finished", "prepared")
          .collect(Collectors.toUnmodifiableMap(message -> message, message -> message));

  private final Instant at;
  private final UnaryOperator<Meta> touch;
  private final Table.Builder<ServiceId, Service> services;
  private final Table.Builder<NodeId, Node> nodes;
  private final TaskIndex index;
  // Shared by all tasks that one Raft entry assigns, to save memory.
  private final TaskStatus assigned;
  private final TaskStatus created;
  private final TaskStatus waits;
  // Interns equal attempts within one Raft entry, to save memory.
  private final Map<Attempt, Attempt> attempts = new HashMap<>();

  private final List<ServiceId> movedServices = new ArrayList<>();

  TaskEditor(
      Instant at,
      UnaryOperator<Meta> touch,
      Table.Builder<ServiceId, Service> services,
      Table.Builder<NodeId, Node> nodes,
      TaskIndex index) {
    this.at = at;
    this.touch = touch;
    this.services = services;
    this.nodes = nodes;
    this.index = index;
    assigned = TaskStatus.of(TaskState.ASSIGNED, at, "scheduler assigned task to node");
    created = TaskStatus.of(TaskState.PENDING, at, "pending task scheduling");
    waits = TaskStatus.of(TaskState.NEW, at, "waiting for the restart delay to end");
  }

  /** Returns the new task, or null if its service is gone or its ID is taken. */
  @Nullable Task create(Change.CreateTask create, @Nullable KeptVolumes kept) {
    Service service = services.get(create.service());
    if (service == null || index.get(create.id()) != null) {
      return null;
    }
    Service version = service.at(create.slot());
    TaskTemplate template =
        kept == null ? version.template() : kept.template(version, create.slot());
    ServiceTasksBuilder edit = index.tasksOf(service.id());
    SlotTasks slot = edit.slot(create.slot()).with(create.id());
    if (create.attempt().restart()) {
      slot = slot.restarted(at, template.specVersion(), template.policy().restart().maxAttempts());
    }
    edit.putSlot(create.slot(), slot);
    Task task =
        new Task(
            create.id(),
            touch.apply(Meta.NONE),
            template,
            create.slot(),
            create.node(),
            create.desired(),
            create.late() ? waits : created,
            List.of(),
            List.of(),
            shared(create.attempt()));
    index.store(null, task);
    return task;
  }

  /** Gives the tasks that created the volumes the mounts that their containers already have. */
  void mountInWriters(KeptVolumes kept) {
    for (AnonymousVolume volume : kept.state().getVolumesList()) {
      Task old = index.get(new TaskId(volume.getTaskId()));
      if (old == null) {
        continue;
      }
      TaskTemplate template = kept.templateOfWriter(old);
      if (template != old.template()) {
        index.store(
            old,
            new Task(
                old.id(),
                old.meta(),
                template,
                old.slot(),
                old.node(),
                old.desired(),
                old.status(),
                old.networks(),
                old.claims(),
                old.attempt()));
      }
    }
  }

  void advance(Change.AdvanceTask advance) {
    Task old = index.get(advance.id());
    if (old == null) {
      return;
    }
    TaskState desired =
        advance.desired().isAfter(old.desired()) ? advance.desired() : old.desired();
    NodeId node = old.node().isNone() ? advance.node() : old.node();
    TaskStatus status = old.status();
    if (advance.status().isPresent()) {
      status = compact(status.after(advance.status().get()));
    }
    if (!desired.isRunnable() && node.isNone() && status.state().isBefore(TaskState.ASSIGNED)) {
      status = TaskStatus.of(TaskState.SHUTDOWN, at, "cancelled before it was assigned to a node");
    }
    Attempt attempt = attempt(old, status.state(), desired, advance.cause());
    index.store(
        old,
        new Task(
            old.id(),
            touch.apply(old.meta()),
            old.template(),
            old.slot(),
            node,
            desired,
            status,
            old.networks(),
            old.claims(),
            attempt == old.attempt() ? attempt : shared(attempt)));
  }

  /** Returns an equal status that shares its common parts with other tasks, to save memory. */
  static TaskStatus compact(TaskStatus status) {
    TaskStatus.Run run = status.run();
    PortStatus noPorts = PortStatus.getDefaultInstance();
    if (run != TaskStatus.Run.NONE && run.ports().getSerializedSize() == 0) {
      run = new TaskStatus.Run(run.containerId(), run.pid(), run.exitCode(), noPorts);
    }
    String message = COMMON_MESSAGES.getOrDefault(status.message(), status.message());
    return new TaskStatus(status.state(), status.at(), message, status.err(), run);
  }

  private Attempt attempt(Task old, TaskState state, TaskState desired, Cause cause) {
    Attempt attempt = old.attempt();
    if (cause != Cause.Plain.NONE && old.isRunnable() && !desired.isRunnable()) {
      attempt = attempt.because(cause);
    }
    if (state == TaskState.RUNNING && !attempt.hasRun()) {
      return attempt.runningAt(at.toEpochMilli());
    }
    boolean ends = state.isTerminal() && !old.state().isTerminal();
    return ends ? attempt.endedAt(at.toEpochMilli()) : attempt;
  }

  private Attempt shared(Attempt attempt) {
    return attempts.computeIfAbsent(attempt, same -> same);
  }

  void assign(Change.AssignTask assign) {
    Task old = index.get(assign.id());
    Node node = nodes.get(assign.node());
    if (old == null || !old.isUnscheduled() || node == null) {
      return;
    }
    if (!old.node().isNone() && !old.node().equals(assign.node())) {
      return; // a task never changes its node
    }
    Attempt attempt = old.attempt();
    if (!assign.volumeLeftOn().isNone()) {
      attempt = attempt.withVolumeLeftOn(assign.volumeLeftOn());
    }
    if (!assign.ownerTask().isNone()) {
      attempt = attempt.withOwnerTask(assign.ownerTask());
    }
    index.store(
        old,
        new Task(
            old.id(),
            touch.apply(old.meta()),
            old.template(),
            old.slot(),
            node.id(), // equal to the ID in the change, but shared by all tasks of the node
            old.desired(),
            assigned,
            assign.networks(),
            assign.claims(),
            attempt));
  }

  void attach(Change.AttachTask attach) {
    if (index.get(attach.id()) != null || nodes.get(attach.node()) == null) {
      return;
    }
    Slot slot = new Slot.OnNode(attach.node());
    ServiceTasksBuilder edit = index.tasksOf(ServiceId.NONE);
    edit.putSlot(slot, edit.slot(slot).with(attach.id()));
    index.store(
        null,
        new Task(
            attach.id(),
            touch.apply(Meta.NONE),
            TaskTemplate.of(
                ServiceId.NONE,
                0,
                Annotations.getDefaultInstance(),
                attach.spec(),
                Endpoint.getDefaultInstance()),
            slot,
            attach.node(),
            TaskState.RUNNING,
            assigned,
            attach.networks(),
            List.of(),
            Attempt.FIRST));
  }

  void putMove(Change.PutMove put) {
    ServiceTasksBuilder edit = index.tasksOf(put.service());
    edit.putSlot(put.slot(), edit.slot(put.slot()).withMove(put.move()));
    if (movedServices.isEmpty() || !movedServices.getLast().equals(put.service())) {
      movedServices.add(put.service());
    }
  }

  /** Returns the services in which the move of a slot was set or cleared. */
  List<ServiceId> movedServices() {
    return movedServices;
  }

  void remove(TaskId id) {
    Task old = index.get(id);
    if (old == null) {
      return;
    }
    ServiceTasksBuilder edit = index.tasksOf(old.serviceId());
    edit.putSlot(old.slot(), edit.slot(old.slot()).without(id));
    index.store(old, null);
  }
}
