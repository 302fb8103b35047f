package dev.swarm.core.placement.scheduler;

import dev.swarm.core.data.volume.AnonymousVolumeRule;
import dev.swarm.core.data.volume.VolumeRemedy;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.placement.filter.Room;
import dev.swarm.core.placement.filter.SidecarNeeds;
import dev.swarm.core.placement.scheduler.VolumeAffinity.Access;
import dev.swarm.core.placement.scheduler.VolumeAffinity.Choice;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNodes;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Keeps an owner's task with the data of its sidecars. Each sidecar's own {@link VolumeAffinity}
 * decides for a hypothetical task, so the owner waits exactly as long as the sidecar would.
 */
final class SidecarAffinity {
  private final Snapshot snapshot;
  private final Service owner;
  private final Instant now;
  private final boolean hasSidecars;
  private final Map<ServiceId, VolumeAffinity> affinities = new HashMap<>();
  private final Map<TaskId, List<Trial>> trials = new HashMap<>();

  private record Trial(Task task, VolumeAffinity volumes) {
    String name() {
      return task.template().service().getName();
    }
  }

  SidecarAffinity(Snapshot snapshot, Service owner, Instant now) {
    this.snapshot = snapshot;
    this.owner = owner;
    this.now = now;
    hasSidecars = !owner.mode().isGlobal() && !Sidecars.of(snapshot, owner).isEmpty();
  }

  /** Whether a sidecar of the task has mounts or host paths. */
  boolean restricts(Task task) {
    return !trials(task).isEmpty();
  }

  boolean choosesForSiblings(Task task) {
    return trials(task).stream()
        .anyMatch(trial -> trial.volumes().choosesForSiblings(trial.task()));
  }

  /** Returns the least access that the task's sidecars have to the node. */
  Access access(Task task, Node node) {
    Access least = Access.ALLOWED;
    for (Trial trial : trials(task)) {
      Access access = trial.volumes().access(trial.task(), node);
      least = access.compareTo(least) > 0 ? access : least;
    }
    return least;
  }

  /**
   * Adds the sidecars' data to the choice that the owner's own data has made.
   *
   * @param place tries a node for the owner, and passes a problem to its second argument
   */
  Choice decide(Task task, Choice own, BiFunction<Node, Function<String, Choice>, Choice> place) {
    Choice choice = own;
    for (Trial trial : trials(task)) {
      if (choice instanceof Choice.Wait) {
        return choice;
      }
      Choice wanted = trial.volumes().choose(trial.task());
      if (wanted instanceof Choice.Wait && !trial.volumes().isShared(trial.task())) {
        return wanted;
      }
      if (wanted instanceof Choice.Return(Room home)) {
        choice = join(choice, home.node(), trial, place);
      }
    }
    return choice instanceof Choice.Return(Room room)
        ? obstacle(task, room.node()).orElse(choice)
        : choice;
  }

  private static Choice join(
      Choice soFar,
      Node home,
      Trial trial,
      BiFunction<Node, Function<String, Choice>, Choice> place) {
    String where = home.name() + ", which has the data of sidecar " + trial.name();
    if (!(soFar instanceof Choice.Return(Room chosen))) {
      return place.apply(home, problem -> waitFor(where + " but " + problem));
    }
    return chosen.node().id().equals(home.id())
        ? soFar
        : waitFor(
            "%s, and node %s, which has other data of its owner or that service's sidecars"
                    .formatted(where, chosen.node().name())
                + VolumeRemedy.BRING_TOGETHER.suffix());
  }

  private Optional<Choice> obstacle(Task task, Node node) {
    return trials(task).stream()
        .filter(trial -> trial.volumes().access(trial.task(), node) == Access.FORBIDDEN)
        .findFirst()
        .map(trial ->
            waitFor(node.name() + ", where sidecar " + trial.name() + " cannot use its data"));
  }

  static Choice waitFor(String node) {
    return new Choice.Wait(VolumeNodes.WAITING + node, Instant.MAX);
  }

  private List<Trial> trials(Task task) {
    if (!hasSidecars) {
      return List.of();
    }
    return trials.computeIfAbsent(
        task.id(),
        _ ->
            Sidecars.beside(snapshot, owner, task.slot()).stream()
                .map(replica -> trial(task, replica))
                .filter(trial -> trial.volumes().restricts(trial.task()))
                .toList());
  }

  /**
   * The hypothetical task is held and has the ID of the slot's last task, so that its running
   * predecessor is no obstacle. It has the status of the owner's task, from which the time limits
   * count.
   */
  private Trial trial(Task ownerTask, Sidecars.Replica replica) {
    Service sidecar = replica.service();
    List<TaskId> earlier = snapshot.slot(sidecar.id(), replica.slot()).tasks();
    Task task =
        new Task(
            earlier.isEmpty() ? new TaskId("trial." + replica.slot()) : earlier.getLast(),
            ownerTask.meta(),
            AnonymousVolumeRule.template(snapshot, sidecar, replica.slot()),
            replica.slot(),
            NodeId.NONE,
            TaskState.READY,
            ownerTask.status(),
            List.of(),
            List.of(),
            ownerTask.attempt());
    return new Trial(
        task,
        affinities.computeIfAbsent(
            sidecar.id(),
            _ ->
                new VolumeAffinity(
                    snapshot, sidecar, SidecarNeeds.of(snapshot, sidecar, false), now)));
  }
}
