package dev.swarm.core.store.codec;

import dev.swarm.core.model.Attempt;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.Change;
import dev.swarm.log.v1.AdvanceTask;
import dev.swarm.log.v1.AssignTask;
import dev.swarm.log.v1.AttachTask;
import dev.swarm.log.v1.CreateTask;
import dev.swarm.log.v1.TaskRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts tasks and task changes to and from protobuf, for Raft entries and snapshots. A new
 * manager-only task field must be added to {@link Attempt}, log.proto and this class.
 */
final class TaskCodec {
  private TaskCodec() {}

  static CreateTask encode(Change.CreateTask create) {
    Attempt attempt = create.attempt();
    CreateTask.Builder wire =
        CreateTask.newBuilder()
            .setId(create.id().value())
            .setServiceId(create.service().value())
            .setReplica(replica(create.slot()))
            .setNodeId(create.node().value())
            .setDesired(ToWire.state(create.desired()))
            .setRestart(attempt.restart())
            .setFailures(attempt.failures())
            .setLate(create.late());
    TaskCauseCodec.encode(attempt.cause()).ifPresent(wire::setCause);
    return wire.build();
  }

  static Change decode(CreateTask wire) {
    return new Change.CreateTask(
        new TaskId(wire.getId()),
        new ServiceId(wire.getServiceId()),
        slot(wire.getReplica(), wire.getNodeId()),
        new NodeId(wire.getNodeId()),
        TaskState.ofNumber(wire.getDesiredValue()),
        Attempt.after(
            wire.getRestart(), wire.getFailures(), TaskCauseCodec.decode(wire.getCause())),
        wire.getLate());
  }

  static TaskRecord encode(Task task, int template) {
    Attempt attempt = task.attempt();
    TaskRecord.Builder wire =
        TaskRecord.newBuilder()
            .setId(task.id().value())
            .setVersion(task.meta().version())
            .setCreatedEpochMillis(task.meta().createdAtMillis())
            .setUpdatedEpochMillis(task.meta().updatedAtMillis())
            .setTemplate(template)
            .setReplica(replica(task.slot()))
            .setSlotNodeId(slotNode(task.slot()))
            .setNodeId(task.node().value())
            .setDesired(ToWire.state(task.desired()))
            .setStatus(ToWire.status(task.status()))
            .addAllNetworks(NetworkAttachmentCodec.encode(task.networks()))
            .addAllClaims(ResourceClaimCodec.encode(task.claims()))
            .setRestart(attempt.restart())
            .setFailures(attempt.failures())
            .setRunningEpochMillis(attempt.runningAtMillis())
            .setEndedEpochMillis(attempt.endedAtMillis())
            .setVolumeLeftOn(attempt.volumeLeftOn().value())
            .setOwnerTaskId(attempt.ownerTask().value());
    TaskCauseCodec.encode(attempt.cause()).ifPresent(wire::setCause);
    return wire.build();
  }

  /**
   * Decodes the tasks of one Raft snapshot, sharing equal {@link Attempt} objects to save memory.
   */
  static final class Reader {
    private final Map<Attempt, Attempt> attempts = new HashMap<>();

    Task decode(TaskRecord wire, List<TaskTemplate> templates) {
      return new Task(
          new TaskId(wire.getId()),
          new Meta(wire.getVersion(), wire.getCreatedEpochMillis(), wire.getUpdatedEpochMillis()),
          templates.get(wire.getTemplate()),
          slot(wire.getReplica(), wire.getSlotNodeId()),
          new NodeId(wire.getNodeId()),
          TaskState.ofNumber(wire.getDesiredValue()),
          FromWire.status(wire.getStatus()),
          NetworkAttachmentCodec.decode(wire.getNetworksList()),
          ResourceClaimCodec.decode(wire.getClaimsList()),
          attempts.computeIfAbsent(attempt(wire), same -> same));
    }

    private static Attempt attempt(TaskRecord wire) {
      return new Attempt(
          wire.getRestart(),
          wire.getFailures(),
          wire.getRunningEpochMillis(),
          wire.getEndedEpochMillis(),
          TaskCauseCodec.decode(wire.getCause()),
          new NodeId(wire.getVolumeLeftOn()),
          new TaskId(wire.getOwnerTaskId()));
    }
  }

  static AdvanceTask encode(Change.AdvanceTask advance) {
    AdvanceTask.Builder wire =
        AdvanceTask.newBuilder()
            .setId(advance.id().value())
            .setDesired(ToWire.state(advance.desired()))
            .setNodeId(advance.node().value());
    advance.status().ifPresent(status -> wire.setStatus(ToWire.status(status)));
    TaskCauseCodec.encode(advance.cause()).ifPresent(wire::setCause);
    return wire.build();
  }

  static Change decode(AdvanceTask wire) {
    return new Change.AdvanceTask(
        new TaskId(wire.getId()),
        TaskState.ofNumber(wire.getDesiredValue()),
        new NodeId(wire.getNodeId()),
        wire.hasStatus() ? Optional.of(FromWire.status(wire.getStatus())) : Optional.empty(),
        TaskCauseCodec.decode(wire.getCause()));
  }

  /** Encodes a task assignment, skipping empty lists for speed. */
  static AssignTask encode(Change.AssignTask assign) {
    AssignTask.Builder wire =
        AssignTask.newBuilder()
            .setId(assign.id().value())
            .setNodeId(assign.node().value())
            .setVolumeLeftOn(assign.volumeLeftOn().value())
            .setOwnerTaskId(assign.ownerTask().value());
    if (!assign.networks().isEmpty()) {
      wire.addAllNetworks(NetworkAttachmentCodec.encode(assign.networks()));
    }
    if (!assign.claims().isEmpty()) {
      wire.addAllClaims(ResourceClaimCodec.encode(assign.claims()));
    }
    return wire.build();
  }

  static Change decode(AssignTask wire) {
    return new Change.AssignTask(
        new TaskId(wire.getId()),
        new NodeId(wire.getNodeId()),
        NetworkAttachmentCodec.decode(wire.getNetworksList()),
        ResourceClaimCodec.decode(wire.getClaimsList()),
        new NodeId(wire.getVolumeLeftOn()),
        new TaskId(wire.getOwnerTaskId()));
  }

  static AttachTask encode(Change.AttachTask attach) {
    return AttachTask.newBuilder()
        .setId(attach.id().value())
        .setNodeId(attach.node().value())
        .setSpec(attach.spec())
        .addAllNetworks(NetworkAttachmentCodec.encode(attach.networks()))
        .build();
  }

  static Change decode(AttachTask wire) {
    return new Change.AttachTask(
        new TaskId(wire.getId()),
        new NodeId(wire.getNodeId()),
        wire.getSpec(),
        NetworkAttachmentCodec.decode(wire.getNetworksList()));
  }

  static int replica(Slot slot) {
    return slot instanceof Slot.Replica replica ? replica.number() : 0;
  }

  static String slotNode(Slot slot) {
    return slot instanceof Slot.OnNode onNode ? onNode.node().value() : "";
  }

  static Slot slot(int replica, String node) {
    return replica == 0 ? new Slot.OnNode(new NodeId(node)) : new Slot.Replica(replica);
  }
}
