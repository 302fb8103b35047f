package dev.swarm.core.loop.whatif;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.orchestration.DrainPolicy;
import dev.swarm.v1.Effect;
import dev.swarm.v1.Effect.Kind;
import java.util.Optional;

/** Describes what happens to the task of one slot. */
final class TaskEffects {
  private TaskEffects() {}

  /** The text of a task that waits or stays lacks the reason, which is expensive to find. */
  static Optional<Effect> of(SlotOutcome slot) {
    if (slot.isEmpty()) {
      return Optional.empty();
    }
    if (slot.stuckTask().isPresent()) {
      return Optional.of(stuck(slot));
    }
    String name = slot.taskName();
    String from = slot.nameOf(slot.currentNode());
    Task current = slot.current().orElse(null);
    Task next = slot.running().orElse(null);
    if (next == null) {
      return slot.current()
          .filter(Task::occupiesNode)
          .map(_ -> Effects.of(Kind.TASK_STOPS, name, from, "", name + " stops on " + from));
    }
    String to = slot.nameOf(next.node());
    if (current == null || !hasStarted(current, next)) {
      return Optional.of(Effects.of(Kind.TASK_STARTS, name, "", to, name + " starts on " + to));
    }
    if (current.id().equals(next.id())) {
      return Optional.empty();
    }
    if (current.node().equals(next.node())) {
      return Optional.of(
          Effects.of(Kind.TASK_RESTARTS, name, from, to, name + " restarts on " + to));
    }
    String text = "%s moves from %s to %s".formatted(name, from, to);
    // A simulated job never ends, but a real one may end before the drain stops it.
    boolean mayFinish = DrainPolicy.isRunningJob(current) && reachesDeadline(slot);
    return Optional.of(
        Effects.of(
            Kind.TASK_MOVES,
            name,
            from,
            to,
            mayFinish ? text + ", unless it finishes before the drain's deadline" : text));
  }

  /** A container that is not yet healthy counts only if it is replaced. */
  private static boolean hasStarted(Task current, Task next) {
    return current.state() == TaskState.RUNNING
        || (current.state() == TaskState.STARTING && !current.id().equals(next.id()));
  }

  private static Effect stuck(SlotOutcome slot) {
    String name = slot.taskName();
    Task running = slot.running().orElse(null);
    if (running != null) {
      String node = slot.nameOf(running.node());
      return Effects.of(Kind.TASK_STAYS, name, node, node, name + " keeps running on " + node);
    }
    if (slot.current().filter(task -> task.state() == TaskState.RUNNING).isEmpty()) {
      return Effects.of(Kind.TASK_WAITS, name, "", "", name + " waits");
    }
    String from = slot.nameOf(slot.currentNode());
    String when = reachesDeadline(slot) ? " at the drain's deadline" : "";
    return Effects.of(
        Kind.TASK_WAITS, name, from, "", "%s stops on %s%s, and waits".formatted(name, from, when));
  }

  private static boolean reachesDeadline(SlotOutcome slot) {
    return slot.current()
        .flatMap(task -> slot.after().tasks().find(task.id()))
        .filter(stopped -> stopped.attempt().cause() instanceof Cause.DrainDeadline)
        .isPresent();
  }
}
