package dev.swarm.core.store;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Attempt;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Claim;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Invitation;
import dev.swarm.core.model.Move;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.DataVersion;
import dev.swarm.v1.StackRevision;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.Optional;

/**
 * One mutation of the cluster state, as stored in the Raft log. A change that no longer applies,
 * for example because its task is gone, is a no-op on every manager.
 */
public sealed interface Change {
  /** Creates an object, or replaces the object with the same ID. The store sets its version. */
  record Put<T>(StoredKind<T> kind, T object) implements Change {}

  record Remove(StoredKind<?> kind, String id) implements Change {}

  /** Another way to write a {@link Put} or a {@link Remove}. A new kind of object needs none. */
  sealed interface Shorthand extends Change {
    /** Returns the change that this one stands for, and that decoding it gives. */
    default Change expand() {
      return switch (this) {
        case PutNetwork put -> new Put<>(StoredKinds.NETWORKS, put.network());
        case RemoveNetwork remove -> new Remove(StoredKinds.NETWORKS, remove.id());
        case PutSecret put -> new Put<>(StoredKinds.SECRETS, put.secret());
        case RemoveSecret remove -> new Remove(StoredKinds.SECRETS, remove.id());
        case PutConfig put -> new Put<>(StoredKinds.CONFIGS, put.config());
        case RemoveConfig remove -> new Remove(StoredKinds.CONFIGS, remove.id());
        case PutInvitation put -> new Put<>(StoredKinds.INVITATIONS, put.invitation());
        case RemoveInvitation remove -> new Remove(StoredKinds.INVITATIONS, remove.id());
      };
    }
  }

  record PutCluster(Cluster cluster) implements Change {}

  record PutNode(Node node) implements Change {}

  record RemoveNode(NodeId id) implements Change {}

  record PutService(Service service) implements Change {}

  record RemoveService(ServiceId id) implements Change {}

  record PutNetwork(Network network) implements Shorthand {}

  record RemoveNetwork(String id) implements Shorthand {}

  record PutSecret(Secret secret) implements Shorthand {}

  record RemoveSecret(String id) implements Shorthand {}

  record PutConfig(Config config) implements Shorthand {}

  record RemoveConfig(String id) implements Shorthand {}

  /**
   * Creates a task in a slot, with the spec that the service has when the change is applied.
   *
   * @param node preset for a global service, otherwise {@link NodeId#NONE}
   * @param attempt the restart history and the reason for the task
   * @param late whether scheduling waits for the restart delay, because a task that failed during
   *     preparation would fail again immediately
   */
  record CreateTask(
      TaskId id,
      ServiceId service,
      Slot slot,
      NodeId node,
      TaskState desired,
      Attempt attempt,
      boolean late)
      implements Change {
    /** Creates the change for a task whose restart history has no failures. */
    public CreateTask(
        TaskId id, ServiceId service, Slot slot, NodeId node, TaskState desired, boolean restart) {
      this(id, service, slot, node, desired, Attempt.after(restart, 0, Cause.Plain.NONE), false);
    }
  }

  /**
   * Advances a task's desired state or status. Neither moves backwards, and the first terminal
   * state is final; conflicting values are ignored.
   *
   * @param desired {@link TaskState#NEW} leaves the desired state unchanged
   * @param node {@link NodeId#NONE} leaves the node unchanged; ignored if the task has one
   * @param cause why the task is shut down; otherwise {@link Cause.Plain#NONE}
   */
  record AdvanceTask(
      TaskId id, TaskState desired, NodeId node, Optional<TaskStatus> status, Cause cause)
      implements Change {
    public AdvanceTask(TaskId id, TaskState desired, NodeId node, Optional<TaskStatus> status) {
      this(id, desired, node, status, Cause.Plain.NONE);
    }

    public static AdvanceTask desire(TaskId id, TaskState desired, Cause cause) {
      return new AdvanceTask(id, desired, NodeId.NONE, Optional.empty(), cause);
    }

    public static AdvanceTask desire(TaskId id, TaskState desired) {
      return desire(id, desired, Cause.Plain.NONE);
    }

    public static AdvanceTask report(TaskId id, TaskStatus status) {
      return new AdvanceTask(id, TaskState.NEW, NodeId.NONE, Optional.of(status));
    }
  }

  /**
   * Assigns a pending task to a node. Ignored if the task is no longer pending.
   *
   * @param networks the task's network attachments
   * @param claims the generic resources that the task gets
   * @param volumeLeftOn see {@link Attempt#volumeLeftOn}
   * @param ownerTask see {@link Attempt#ownerTask}
   */
  record AssignTask(
      TaskId id,
      NodeId node,
      List<Attachment> networks,
      List<Claim> claims,
      NodeId volumeLeftOn,
      TaskId ownerTask)
      implements Change {
    public AssignTask(
        TaskId id,
        NodeId node,
        List<Attachment> networks,
        List<Claim> claims,
        NodeId volumeLeftOn) {
      this(id, node, networks, claims, volumeLeftOn, TaskId.NONE);
    }

    public AssignTask(TaskId id, NodeId node, List<Attachment> networks, List<Claim> claims) {
      this(id, node, networks, claims, NodeId.NONE);
    }

    public AssignTask(TaskId id, NodeId node) {
      this(id, node, List.of(), List.of());
    }
  }

  /**
   * Creates a network attachment task, which has no service and attaches a standalone container to
   * networks. It is removed on request, or when its node is gone.
   */
  record AttachTask(TaskId id, NodeId node, TaskSpec spec, List<Attachment> networks)
      implements Change {}

  record RemoveTask(TaskId id) implements Change {}

  /** Sets or clears the move of a slot. Ignored if the slot has no tasks. */
  record PutMove(ServiceId service, Slot slot, Optional<Move> move) implements Change {}

  record PutInvitation(Invitation invitation) implements Shorthand {}

  record RemoveInvitation(String id) implements Shorthand {}

  /** Stores a stack revision, replacing the one with the same stack and number. */
  record PutStackRevision(StackRevision revision) implements Change {}

  record RemoveStackRevision(String stack, long number) implements Change {}

  /**
   * Sets the version of a secret or config, and thereby its name. It omits the data, because two
   * large configs would not fit in one Raft entry.
   */
  record SetDataVersion(DataKind kind, String id, DataVersion version) implements Change {}
}
