package dev.swarm.core.loop.adopt;

import dev.swarm.core.model.Attempt;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.pki.Base36;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Replaces the tasks of the adopted manager's own node. Docker Engine removes their containers when
 * it stops, but its Raft log still lists them as running.
 *
 * <p>A replacement is assigned directly, with the spec, addresses and generic resources of its
 * predecessor. It therefore also starts on a paused node, and does not advance a paused update.
 *
 * @param keepsTasks whether replacements run on the same node; if not, replicas are rescheduled
 * @param created the version and time of the adoption
 */
record LocalTaskReplacer(NodeId self, boolean keepsTasks, Meta created) {
  private static final int ID_DIGITS = 25;

  /** Returns the tasks of one slot, with each replacement directly after its predecessor. */
  List<Task> replaceIn(List<Task> slot) {
    List<Task> edited = new ArrayList<>();
    for (Task task : slot) {
      if (!task.node().equals(self)) {
        edited.add(task);
      } else if (!task.serviceId().isNone()) { // a standalone container's attachment is dropped
        edited.add(task.occupiesNode() ? stopped(task) : task);
        if (task.occupiesNode()
            && task.isRunnable()
            && (keepsTasks || task.slot() instanceof Slot.Replica)) {
          edited.add(replacement(task));
        }
      }
    }
    return edited;
  }

  private Task stopped(Task task) {
    return new Task(
        task.id(),
        task.meta().touched(created.version(), created.updatedAtMillis()),
        task.template(),
        task.slot(),
        self,
        task.isRunnable() ? TaskState.SHUTDOWN : task.desired(),
        TaskStatus.of(TaskState.SHUTDOWN, created.updatedAt(), "stopped for the adoption"),
        task.networks(),
        task.claims(),
        task.attempt().endedAt(created.updatedAtMillis()));
  }

  private Task replacement(Task old) {
    return new Task(
        idAfter(old.id()),
        created,
        old.template(),
        old.slot(),
        keepsTasks ? self : NodeId.NONE,
        old.desired(),
        keepsTasks
            ? TaskStatus.of(TaskState.ASSIGNED, created.updatedAt(), "assigned after the adoption")
            : TaskStatus.of(TaskState.PENDING, created.updatedAt(), "pending task scheduling"),
        keepsTasks ? old.networks() : List.of(),
        keepsTasks ? old.claims() : List.of(),
        Attempt.first(Cause.Plain.STOPPED));
  }

  /**
   * Derives an ID from the predecessor's random one. The time is included so that an adoption after
   * a revert does not find the containers of the first.
   */
  private TaskId idAfter(TaskId old) {
    String seed = old.value() + "/" + created.updatedAtMillis();
    UUID hash = UUID.nameUUIDFromBytes(seed.getBytes(StandardCharsets.UTF_8));
    ByteBuffer bytes =
        ByteBuffer.allocate(2 * Long.BYTES)
            .putLong(hash.getMostSignificantBits())
            .putLong(hash.getLeastSignificantBits());
    return new TaskId(Base36.encode(bytes.array(), ID_DIGITS));
  }
}
