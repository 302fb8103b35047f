package dev.swarm.cli.sim;

import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.orchestration.SlotController.SlotKey;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Implements the deliberately injected failover bugs that {@link InjectedBug} lists. */
final class FailoverBugInjector {
  private FailoverBugInjector() {}

  static InjectedBug.PlanMutation shuttingDown(BiPredicate<Snapshot, Task> affected) {
    return (snapshot, key, sound) -> {
      if (key instanceof SlotKey(var service, var slot) && snapshot.services().contains(service)) {
        for (Task task : snapshot.tasksIn(service, slot)) {
          Node node = snapshot.nodes().get(task.node());
          if (node != null
              && node.isDown()
              && task.isRunnable()
              && task.state() == TaskState.RUNNING
              && affected.test(snapshot, task)) {
            Cause cause = new Cause.NodeDown(node.id(), node.status().since());
            return Plan.builder()
                .add(Command.callOff(task.id(), TaskState.SHUTDOWN, cause))
                .build();
          }
        }
      }
      return sound;
    };
  }

  static boolean hasVolume(Snapshot snapshot, Task task) {
    return Mounts.Kind.of(task.template().spec()).writes() && fitsElsewhere(snapshot, task);
  }

  static boolean fitsElsewhere(Snapshot snapshot, Task task) {
    return snapshot.nodes().keys().stream()
        .anyMatch(node -> VolumeAffinityInvariant.canTake(snapshot, node, task));
  }

  /** Returns whether the task's node is the last node of a mass failure that is still Down. */
  static boolean isLastOfMass(Snapshot snapshot, Task task) {
    return snapshot.down().size() == 1
        && snapshot
            .nodes()
            .find(task.node())
            .filter(
                node -> node.status().holdUntil().isAfter(node.status().since().plusSeconds(20)))
            .isPresent();
  }

  /**
   * Sends a task with a volume or a host path, and without networks, to another node that can take
   * it.
   */
  static Plan avoidingVolumes(Snapshot snapshot, Plan sound) {
    return reassigning(
        snapshot,
        sound,
        (task, assign) ->
            snapshot.nodes().keys().stream()
                .sorted()
                .filter(node -> task.node().isNone() && assign.networks().isEmpty())
                .filter(node ->
                    !node.equals(assign.node())
                        && VolumeAffinityInvariant.canTake(snapshot, node, task))
                .findFirst()
                .map(node -> new Change.AssignTask(task.id(), node))
                .orElse(assign));
  }

  /** Keeps a task from returning to its volume, with a status that reads like a real conflict's. */
  static Plan inventingConflicts(Snapshot snapshot, Plan sound) {
    List<Command> commands = new ArrayList<>();
    for (Command command : sound.commands()) {
      if (command instanceof Command.Make(Change.AssignTask assign, Cause cause)
          && snapshot.tasks().find(assign.id()).stream()
              .flatMap(task -> Mounts.localVolumes(task, assign.node()))
              .anyMatch(name -> Volumes.find(snapshot, name, assign.node()).isPresent())) {
        Task task = snapshot.tasks().find(assign.id()).orElseThrow();
        String error =
            "waiting for node %s, or for a choice between copies: run 'swarm volume resolve'"
                .formatted(snapshot.nodeName(assign.node()));
        if (!task.status().err().equals(error)) {
          commands.add(
              Command.report(
                  task.id(),
                  new TaskStatus(TaskState.PENDING, snapshot.at(), "", error, TaskStatus.Run.NONE),
                  cause));
        }
      } else {
        commands.add(command);
      }
    }
    // The scheduler would otherwise repeat the dropped assignment without end.
    return new Plan(
        commands, sound.wakeAt(), sound.more() && commands.size() == sound.commands().size());
  }

  static Plan forgettingVolumes(Snapshot snapshot, Plan sound) {
    Stream<Command> removals =
        Volumes.all(snapshot).stream()
            .filter(copy -> Volumes.services(snapshot, copy).isEmpty())
            .flatMap(copy -> VolumeChanges.removed(snapshot, copy.name(), copy.node()).stream())
            .map(change -> new Command.Make(change, Cause.Plain.NONE));
    return new Plan(
        Stream.concat(sound.commands().stream(), removals).toList(), sound.wakeAt(), sound.more());
  }

  static Plan hidingLeftVolumes(Snapshot snapshot, Plan sound) {
    return reassigning(
        snapshot,
        sound,
        (task, assign) ->
            new Change.AssignTask(
                task.id(), assign.node(), assign.networks(), assign.claims(), NodeId.NONE));
  }

  private static Plan reassigning(
      Snapshot snapshot, Plan plan, BiFunction<Task, Change.AssignTask, Change.AssignTask> change) {
    List<Command> commands =
        plan.commands().stream()
            .map(command ->
                command instanceof Command.Make(Change.AssignTask assign, Cause cause)
                    ? snapshot
                        .tasks()
                        .find(assign.id())
                        .filter(task ->
                            Mounts.Kind.of(task.template().spec()).isLocal()
                                || SimHostPaths.written(task.template().spec())
                                    .findAny()
                                    .isPresent())
                        .<Command>map(task -> new Command.Make(change.apply(task, assign), cause))
                        .orElse(command)
                    : command)
            .toList();
    return new Plan(commands, plan.wakeAt(), plan.more());
  }
}
