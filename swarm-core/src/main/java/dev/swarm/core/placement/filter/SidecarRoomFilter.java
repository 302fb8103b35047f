package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;

/**
 * Passes nodes with the resources and host ports for the sidecars of all the service's tasks on the
 * node, including the new task.
 */
final class SidecarRoomFilter implements Filter.OfRoom {
  @Override
  public boolean concerns(Needs needs) {
    return needs.neighbors().sidecars().stream().anyMatch(SidecarRoomFilter::needsRoom);
  }

  private static boolean needsRoom(Service sidecar) {
    TaskPolicy policy = sidecar.template().policy();
    return sidecar.mode().slots() > 0 && (policy.reserves() || !policy.hostPorts().isEmpty());
  }

  @Override
  public boolean admits(Room room, Needs needs) {
    Room rest = room.after(needs.policy(), needs.service());
    for (Service sidecar : needs.neighbors().sidecars()) {
      TaskPolicy policy = sidecar.template().policy();
      for (long missing = missingTasks(sidecar, room, needs.neighbors()); missing > 0; missing--) {
        if (!rest.fits(policy)) {
          return false;
        }
        rest.take(policy);
      }
    }
    return true;
  }

  /** A task that is stopping counts, because it leaves its room to its replacement. */
  private static long missingTasks(Service sidecar, Room room, Neighbors owner) {
    if (!needsRoom(sidecar)) {
      return 0;
    }
    Snapshot snapshot = owner.snapshot();
    int replicas =
        sidecar.mode() instanceof ServiceMode.ReplicatedJob(int completions, int concurrent)
            ? Math.min(concurrent, completions - snapshot.tasksOf(sidecar.id()).completed())
            : Sidecars.replicas(snapshot, sidecar);
    long perOwner =
        Math.ceilDiv(replicas, Math.max(1, Sidecars.replicas(snapshot, owner.service())));
    long present =
        Neighbors.tasksOn(snapshot, room.node().id())
            .filter(task -> task.occupiesNode() && task.serviceId().equals(sidecar.id()))
            .count();
    return Math.min(replicas, perOwner * (room.ofService() + 1)) - present;
  }

  @Override
  public String sentence() {
    return "insufficient resources or host ports for the sidecars on %d node%s";
  }
}
