package dev.swarm.core.placement.scheduler;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.Needs;
import dev.swarm.core.placement.filter.Room;
import dev.swarm.core.store.Handovers;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import java.util.List;
import java.util.Optional;

/**
 * Lets a service that starts first by default stop first, if its new task fits only in the old
 * task's room. The new task then waits for the old one, which makes an update or a restart stop it.
 */
record StopFirstFallback(Snapshot snapshot, Service service, Needs needs) {
  /** Returns the error for a task that the scheduler could not place because of {@code why}. */
  String explain(Task next, String why) {
    if (next.isHeld() || !Handovers.mayStopFirst(snapshot, service)) {
      return why;
    }
    Optional<Task> stopping =
        StoppingTasks.before(snapshot, next).stream()
            .filter(old -> old.attempt().cause() == Cause.Plain.NO_ROOM_FOR_BOTH)
            .findFirst();
    return stopping
        .or(() -> toStop(next, why))
        .map(old -> StoppingTasks.explain(snapshot, old))
        .orElse(why);
  }

  private Optional<Task> toStop(Task next, String why) {
    return snapshot.tasksIn(service.id(), next.slot()).stream()
        .filter(old -> old.isRunnable() && old.occupiesNode())
        .filter(old -> next.node().isNone() || next.node().equals(old.node()))
        .filter(old -> holdsTheRoom(old, next, why) && !mayGetRoom(next))
        .findFirst();
  }

  /** A task that could not run there anyway, as with a wrong constraint, must not stop the site. */
  private boolean holdsTheRoom(Task old, Task next, String why) {
    Node node = snapshot.nodes().get(old.node());
    Filters filters = new Filters(needs);
    if (node == null || !filters.admit(node)) {
      return false;
    }
    Room room = new Room(node, snapshot.tasksOn(node.id()).load(), service.id());
    if (!filters.admit(room, next.slot())) {
      return room.couldReplace(old.template().policy(), needs.policy());
    }
    return why.equals(TaskStatus.NO_ADDRESS)
        && old.template().spec().getNetworksList().equals(next.template().spec().getNetworksList());
  }

  /** After an election, nodes take no tasks until they have registered again. */
  private boolean mayGetRoom(Task next) {
    return (next.node().isNone()
            && snapshot.nodes().stream()
                .anyMatch(node ->
                    node.isActive()
                        && !node.isReady()
                        && !node.isDown()
                        && !node.hostname().isEmpty()))
        || snapshot.tasksOf(service.id()).slots().keys().stream()
            .anyMatch(slot -> freesRoomSoon(snapshot.tasksIn(service.id(), slot), next));
  }

  /** Whether one of a slot's tasks is stopping, or is about to be replaced. */
  private boolean freesRoomSoon(List<Task> tasks, Task next) {
    List<Task> present =
        tasks.stream()
            .filter(Task::occupiesNode)
            .filter(task -> next.node().isNone() || next.node().equals(task.node()))
            .filter(task -> snapshot.nodes().find(task.node()).filter(Node::isReady).isPresent())
            .toList();
    return present.size() > 1
        || present.stream()
            .anyMatch(task ->
                !task.isRunnable() && task.attempt().cause() != Cause.Plain.NO_ROOM_FOR_BOTH);
  }
}
