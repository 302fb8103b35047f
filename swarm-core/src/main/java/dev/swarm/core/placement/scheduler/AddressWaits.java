package dev.swarm.core.placement.scheduler;

import dev.swarm.core.data.volume.DataWaits;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.placement.scheduler.VolumeAffinity.Choice;
import dev.swarm.core.store.AddressHolders;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import dev.swarm.core.store.StoppingTasks;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Keeps a task pending while another task may still use one of its fixed addresses. */
record AddressWaits(Snapshot snapshot, Service service, Instant now) {
  Optional<Choice.Wait> of(Task next) {
    for (FixedAddress fixed : FixedAddress.allOf(next.template().spec())) {
      for (Task holder : holders(fixed)) {
        Instant freeAt = freeAt(holder);
        if (freeAt.isAfter(now) && !startsAfter(next, holder)) {
          return Optional.of(new Choice.Wait(reason(next, holder, fixed), freeAt));
        }
      }
    }
    return Optional.empty();
  }

  private List<Task> holders(FixedAddress fixed) {
    return TaskNetworks.find(snapshot, fixed.network())
        .map(network -> AddressHolders.of(snapshot, network.id(), fixed.address()))
        .orElse(List.of());
  }

  private Instant freeAt(Task holder) {
    return holder.isRunnable() ? Instant.MAX : SoleWriters.freeAt(snapshot, service, holder);
  }

  /**
   * A held task waits for its slot's earlier tasks after its assignment, with its image pulled. In
   * a dry run, it has the ID of the task that it replaces.
   */
  private boolean startsAfter(Task next, Task holder) {
    List<TaskId> slot = snapshot.slot(next.serviceId(), next.slot()).tasks();
    int position = slot.indexOf(holder.id());
    return next.isHeld()
        && position >= 0
        && (position <= slot.indexOf(next.id()) || !holder.isRunnable());
  }

  private String reason(Task next, Task holder, FixedAddress fixed) {
    if (snapshot.down().contains(holder.node())) {
      return DataWaits.forAddress(snapshot, holder, fixed.address());
    }
    String waiting = StoppingTasks.explain(snapshot, holder);
    return holder.serviceId().equals(next.serviceId())
        ? waiting
        : "%s, where service %s still has the address %s"
            .formatted(waiting, holder.template().service().getName(), fixed.address());
  }
}
