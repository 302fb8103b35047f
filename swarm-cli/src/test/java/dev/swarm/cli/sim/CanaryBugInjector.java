package dev.swarm.cli.sim;

import dev.swarm.core.control.task.TaskViews;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.orchestration.Canaries;
import dev.swarm.core.orchestration.CanaryController.CanaryKey;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import docker.swarmkit.v1.UpdateStatus;
import java.util.Optional;

/** Implements the deliberately injected canary bugs that {@link InjectedBug} lists. */
final class CanaryBugInjector {
  private CanaryBugInjector() {}

  /** Creates every task with the new version. */
  static Plan ignoringSplit(Snapshot now, Key key, Plan sound) {
    Plan.Builder plan = Plan.builder().wakeAt(sound.wakeAt());
    for (Command command : sound.commands()) {
      Optional<Service> service =
          command instanceof Command.Create create
              ? now.services().find(create.service()).filter(found -> found.stable().isPresent())
              : Optional.empty();
      service.ifPresent(found ->
          plan.add(
              make(
                  new Change.PutService(
                      found.withUpdateStatus(UpdateStatus.getDefaultInstance())))));
      plan.add(command);
      service.ifPresent(found -> plan.add(make(new Change.PutService(found))));
    }
    return (sound.more() ? plan.more() : plan).build();
  }

  /** Stops the old tasks when the canaries' status changes. */
  static Plan stoppingOldTasks(Snapshot now, Key key, Plan sound) {
    if (!(key instanceof CanaryKey(var id)) || sound.commands().size() != 1) {
      return sound;
    }
    Service service = now.services().find(id).orElseThrow();
    Plan.Builder plan = Plan.builder().add(sound.commands().getFirst());
    TaskViews.of(now, id)
        .filter(task -> task.isRunnable() && !service.isCanary(task.slot()))
        .map(Task::id)
        .forEach(
            task -> plan.add(Command.callOff(task, TaskState.SHUTDOWN, new Cause.SpecChanged(1))));
    return plan.build();
  }

  /** Promotes the canaries instead of changing their status. */
  static Plan promotingAlways(Snapshot now, Key key, Plan sound) {
    if (!(key instanceof CanaryKey(var id)) || sound.commands().isEmpty()) {
      return sound;
    }
    Plan.Builder plan = Plan.builder();
    new Canaries(now, now.services().find(id).orElseThrow())
        .promotion(now.at())
        .forEach(change -> plan.add(make(change)));
    return plan.build();
  }

  private static Command make(Change change) {
    return new Command.Make(change, Cause.Plain.NONE);
  }
}
