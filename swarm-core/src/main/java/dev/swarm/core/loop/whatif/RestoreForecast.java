package dev.swarm.core.loop.whatif;

import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.control.node.Returned;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.loop.Backlog;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Predicts which tasks stop when a restore finishes, by finishing it in a simulation. */
public final class RestoreForecast {
  private RestoreForecast() {}

  /** A running task that will be stopped. */
  public record Stop(TaskId task, NodeId node, String serviceName, String reason) {}

  /**
   * Returns the tasks that the restored state cannot keep, and those that orchestration then stops.
   *
   * @param nodes the nodes that reported their tasks; for other Ready nodes, the backup's tasks
   *     count
   */
  public static List<Stop> stops(Snapshot paused, List<Returned> nodes, Instant now) {
    Map<TaskId, String> rejectionReasons = new HashMap<>();
    Restoration.unknown(paused, nodes)
        .forEach(each -> rejectionReasons.put(each.task().id(), each.reason()));
    Snapshot settled = finished(paused, nodes, now);
    List<Stop> stops = new ArrayList<>();
    for (Running task : running(paused, nodes)) {
      Optional.ofNullable(rejectionReasons.get(task.id()))
          .or(() -> reason(settled, task.id()))
          .ifPresent(why -> stops.add(new Stop(task.id(), task.node(), task.serviceName(), why)));
    }
    return stops;
  }

  /** Names the volumes with conflicting copies, and the copy that their tasks will use. */
  public static List<String> conflicts(Snapshot paused, List<Returned> nodes, Instant now) {
    List<VolumeConflict> conflicts = VolumeConflict.open(paused);
    Snapshot settled = conflicts.isEmpty() ? paused : finished(paused, nodes, now);
    return conflicts.stream().map(conflict -> describe(conflict, settled)).toList();
  }

  private static String describe(VolumeConflict conflict, Snapshot settled) {
    String first = NodeNames.distinct(settled, conflict.first().node());
    String found = NodeNames.distinct(settled, conflict.found().node());
    NodeVolume used =
        conflict
            .copies()
            .flatMap(one -> Volumes.find(settled, one.name(), one.node()).stream())
            .filter(NodeVolume::isLatest)
            .findFirst()
            .orElse(null);
    if (used != null && used.node().equals(conflict.found().node()) && !used.isUnresolved()) {
      return "The tasks of volume %s will use its data on %s, which replaces %s."
          .formatted(conflict.volume(), found, first);
    }
    String outcome =
        used == null || settled.down().contains(used.node())
            ? "its tasks will wait"
            : "its tasks will use the one on " + NodeNames.distinct(settled, used.node());
    return "Volume %s has conflicting copies on %s and %s; %s. See 'swarm health'."
        .formatted(conflict.volume(), first, found, outcome);
  }

  private record Running(TaskId id, NodeId node, String serviceName) {}

  private static List<Running> running(Snapshot paused, List<Returned> nodes) {
    List<Running> running = new ArrayList<>();
    Set<NodeId> reported = new HashSet<>();
    for (Returned node : nodes) {
      reported.add(node.node());
      node.tasks().stream()
          .filter(Returned.Told::runs)
          .forEach(task -> running.add(new Running(task.id(), node.node(), task.serviceName())));
    }
    paused.nodes().stream()
        .filter(node -> node.status().state() == Node.State.READY && !reported.contains(node.id()))
        .map(Node::id)
        .sorted()
        .flatMap(paused::tasksOnInOrder)
        .filter(task -> task.isRunnable() && task.occupiesNode() && !task.serviceId().isNone())
        .forEach(task ->
            running.add(new Running(task.id(), task.node(), task.template().service().getName())));
    return running;
  }

  private static Snapshot finished(Snapshot paused, List<Returned> nodes, Instant now) {
    Simulation simulation = new Simulation(Simulation.Start.of(Backlog.unknown(paused), now));
    while (simulation.snapshot().holdsStill()) {
      var _ = simulation.submit(Restoration.finish(nodes));
    }
    simulation.apply(
        paused.nodes().stream()
            .filter(node -> node.status().state() == Node.State.UNKNOWN)
            .sorted(Comparator.comparing(Node::id))
            .<Change>map(node ->
                new Change.PutNode(
                    node.withStatus(
                        new Node.Status(
                            Node.State.DOWN, "", node.status().addr(), simulation.now()))))
            .toList());
    var _ = simulation.settle(() -> false);
    return simulation.snapshot();
  }

  private static Optional<String> reason(Snapshot settled, TaskId id) {
    Optional<Task> task = settled.tasks().find(id);
    if (task.filter(Task::isRunnable).isPresent()) {
      return Optional.empty();
    }
    return task.map(stopped -> stopped.attempt().cause().words(settled::nodeName))
        .filter(words -> !words.isEmpty())
        .or(() -> Optional.of("the restored service does not need the task"));
  }
}
