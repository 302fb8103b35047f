package dev.swarm.core.data.volume;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import dev.swarm.core.store.StoppingTasks;
import dev.swarm.core.store.VolumeNodes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Explains why a task waits for a Down node, and how the operator can end that wait. */
public final class DataWaits {
  private DataWaits() {}

  /**
   * Returns the error of a task that must wait, because the earlier task {@code old} may still use
   * its shared data or its fixed address.
   */
  public static String forEarlierWriter(Snapshot snapshot, Task old) {
    Node node = snapshot.nodes().find(old.node()).orElseThrow();
    if (!node.isDown()) {
      return StoppingTasks.explain(snapshot, old);
    }
    List<FixedAddress> fixed = FixedAddress.allOf(old.template().spec());
    return fixed.isEmpty()
        ? forDownNode(snapshot, old, "write to the same storage")
        : forAddress(snapshot, old, fixed.getFirst().address());
  }

  /** Returns the error of a task whose fixed address a task on a Down node may still use. */
  public static String forAddress(Snapshot snapshot, Task old, String address) {
    return forDownNode(snapshot, old, "use the address " + address);
  }

  private static String forDownNode(Snapshot snapshot, Task old, String risk) {
    Node node = snapshot.nodes().find(old.node()).orElseThrow();
    return "%s%s, which is down, and where task %s may still %s: %s"
        .formatted(
            VolumeNodes.WAITING,
            node.name(),
            old.id(),
            risk,
            VolumeRemedy.confirmOff(snapshot, node));
  }

  /** Returns the task on a Down node that keeps a held task from starting. */
  public static Optional<Task> unreachableWriter(Snapshot snapshot, Task held, Instant now) {
    Service service = snapshot.services().get(held.serviceId());
    if (service == null) {
      return Optional.empty();
    }
    return StoppingTasks.before(snapshot, held).stream()
        .filter(old -> snapshot.down().contains(old.node()))
        .filter(old -> SoleWriters.freeAt(snapshot, service, old).isAfter(now))
        .findFirst();
  }

  /**
   * Returns the remedy that lets a replica start on another node although its own node is Down. Do
   * not use it for a Compose project's host path, from which no such remedy releases a service.
   */
  public static String release(Snapshot snapshot, Service service, Task task, Node down) {
    boolean local =
        VolumeRule.storage(snapshot, task) == Storage.LOCAL
            || new HostPathRule(snapshot, service).limits().home().isPresent();
    if (!local) {
      return VolumeRemedy.confirmOff(snapshot, down);
    }
    String leave = VolumeRemedy.leaveData(snapshot, service, down);
    return SoleWriters.isExclusive(snapshot, service, task)
        ? "make sure that the node is off, and then " + leave
        : leave;
  }
}
