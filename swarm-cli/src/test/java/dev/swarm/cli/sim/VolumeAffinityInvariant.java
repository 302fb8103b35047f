package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Assignment;
import dev.swarm.cli.sim.outcome.Container;
import dev.swarm.core.control.task.TaskControl;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import docker.swarmkit.v1.ListTasksRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a replica leaves the node where its containers wrote a local volume only by an
 * operator's decision, and that the loss is reported. The engines tell it what was written, so it
 * does not depend on the managers' records. A write counts once the managers know that its task
 * ran.
 */
final class VolumeAffinityInvariant implements InvariantChecker.Invariant {
  static final String LEFT_VOLUME = "although nothing released it from its volume";
  static final String OLDER_COPY = "where a timeout gives it older data";
  static final String UNEXPLAINED = "without saying that its volume stayed behind";
  static final String LOST_WRITE = "without all that its tasks wrote";

  private static final String NODE = "{{.Node.ID}}";

  private final Simulation simulation;

  /** The node on which each task's container really started. */
  private final Map<TaskId, NodeId> started = new HashMap<>();

  private final Map<Writer, NodeId> latestData = new HashMap<>();
  private final Map<Writer, Set<NodeId>> anyData = new HashMap<>();

  /** The index of the state on which the operator's last request about each volume was decided. */
  private final Map<String, Long> decisions = new HashMap<>();

  /** A replica, by the service's name, so that it includes a service that is created again. */
  private record Writer(String service, Slot slot, String source) {
    static Stream<Writer> of(Task task) {
      if (!(task.slot() instanceof Slot.Replica)) {
        return Stream.empty();
      }
      return Mounts.written(task.template().spec())
          .filter(Mounts::isLocalVolume)
          .map(mount -> Mounts.source(mount, task, new NodeId(NODE)))
          .map(source -> new Writer(task.template().service().getName(), task.slot(), source));
    }

    String volumeOn(NodeId node) {
      return source.replace(NODE, node.value());
    }

    Optional<VolumeWriter> record(Snapshot state) {
      return state
          .table(StoredKinds.VOLUME_WRITERS)
          .find(VolumeWriter.id(service, ((Slot.Replica) slot).number(), source));
    }
  }

  VolumeAffinityInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  void started(docker.swarmkit.v1.Task task, SimWorkerHost host) {
    started.put(new TaskId(task.getId()), host.nodeId());
  }

  /** Notes a request that may give up a copy, choose another one, or dismiss a warning. */
  void operatorDecides(String volume, Snapshot draft) {
    decisions.put(volume, draft.index());
  }

  private boolean isDecidedNow(Snapshot before, String volume) {
    return decisions.getOrDefault(volume, -1L) >= before.index();
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    after.tasks().stream()
        .filter(task -> task.isDispatched())
        .filter(task -> before.tasks().find(task.id()).filter(Task::isDispatched).isEmpty())
        .forEach(task -> noteAssignment(before, after, task));
    if (started.isEmpty()) {
      return;
    }
    Set<Writer> changed = new HashSet<>();
    for (Task old : before.tasks().values()) {
      NodeId node = started.get(old.id());
      if (node != null && old.isRunnable() && !hasRun(old)) {
        Optional<Task> task = after.tasks().find(old.id());
        if (task.map(VolumeAffinityInvariant::hasRun).orElse(true)) {
          Writer.of(old)
              .forEach(writer -> wrote(before, after, writer, task, node, !changed.add(writer)));
        }
      }
    }
    followOperator(before, after);
    for (Task task : after.tasks().values()) {
      if (task.isDispatched()
          && before.tasks().find(task.id()).filter(Task::isDispatched).isEmpty()) {
        Writer.of(task)
            .filter(writer -> !changed.contains(writer))
            .forEach(writer -> checkAssignment(before, after, task, writer));
      }
    }
  }

  /** Gives the data check what the user could see of an assignment. */
  private void noteAssignment(Snapshot before, Snapshot after, Task task) {
    List<Service> versions =
        Stream.of(before, after)
            .flatMap(state -> state.services().find(task.serviceId()).stream())
            .toList();
    boolean own =
        versions.stream()
            .anyMatch(one -> one.spec().getAnnotations().containsLabels(Mounts.DELAY_LABEL));
    Duration timeout =
        versions.stream()
            .map(one -> Mounts.delay(one.spec().getAnnotations()).orElse(Mounts.swarmDelay(before)))
            .min(Comparator.naturalOrder())
            .orElse(Mounts.NEVER);
    Set<String> refusing =
        before.nodes().stream()
            .filter(node -> node.isDrained() || (own && node.isReady()))
            .filter(node -> !canTake(before, node.id(), task) || !canTake(after, node.id(), task))
            .map(Node::name)
            .collect(Collectors.toSet());
    simulation
        .history()
        .assigned(
            task.id().value(),
            new Assignment(
                simulation.elapsed(),
                Duration.between(task.meta().createdAt(), after.at()).abs(),
                timeout,
                refusing));
  }

  /** Follows the moves that the entry completes, and the requests about volumes that it holds. */
  private void followOperator(Snapshot before, Snapshot after) {
    VolumeOperations.all(after)
        .filter(move ->
            hasMoved(move)
                && VolumeOperations.find(before, move.id())
                    .filter(VolumeAffinityInvariant::hasMoved)
                    .isEmpty())
        .forEach(
            move -> move.volumes().forEach(name -> moved(name, move.source(), move.destination())));
    // Writers follow another writer, or a node's report, to a copy. The data check judges that
    // copy.
    latestData.replaceAll((writer, node) ->
        writer
            .record(after)
            .filter(now -> now.redirected() && !writer.record(before).equals(Optional.of(now)))
            .map(VolumeWriter::node)
            .orElse(node));
    latestData
        .keySet()
        .removeIf(writer ->
            after.serviceNamed(writer.service()).isEmpty() && isBeingRestored(writer.source()));
    if (decisions.values().stream().noneMatch(index -> index >= before.index())) {
      return;
    }
    for (Writer writer : anyData.keySet()) {
      Optional<VolumeWriter> old = writer.record(before);
      Optional<VolumeWriter> now = writer.record(after);
      if (!old.equals(now)
          && Stream.concat(old.stream(), now.stream())
              .anyMatch(one -> isDecidedNow(before, one.volume()))) {
        if (now.isEmpty()) {
          latestData.remove(writer);
        } else if (now.get().redirected()) {
          latestData.put(writer, now.get().node());
        }
      }
    }
  }

  /** A removed service that is created again follows a restore of its volume. */
  private boolean isBeingRestored(String volume) {
    return simulation
        .commandsSince(simulation.elapsed())
        .anyMatch(one -> one.is("swarm volume restore") && one.mentions(volume));
  }

  private static boolean hasMoved(VolumeOperation move) {
    return move.phase() == VolumeOperation.Phase.STARTING
        || move.phase() == VolumeOperation.Phase.DONE;
  }

  private void moved(String name, NodeId from, NodeId to) {
    if (simulation.isHost(to) && !writes(to, name).containsAll(writes(from, name))) {
      simulation.reportViolation(
          "volume %s has moved from %s to %s %s".formatted(name, from, to, LOST_WRITE));
    }
    latestData.replaceAll(
        (writer, node) -> node.equals(from) && writer.source().equals(name) ? to : node);
  }

  private Set<Container.Write> writes(NodeId node, String volume) {
    return simulation.host(node).map(host -> host.engine().data().get(volume)).orElse(Set.of());
  }

  private static boolean hasRun(Task task) {
    return task.attempt().hasRun() || task.state() == TaskState.COMPLETE;
  }

  private void wrote(
      Snapshot before,
      Snapshot now,
      Writer writer,
      Optional<Task> task,
      NodeId node,
      boolean twice) {
    if (twice || task.filter(Task::isRunnable).isEmpty()) {
      // The order of the changes within the entry decides whose data counts.
      latestData.remove(writer);
      return;
    }
    NodeId earlier = latestData.put(writer, node);
    anyData.computeIfAbsent(writer, _ -> new HashSet<>()).add(node);
    if (earlier != null
        && !earlier.equals(node)
        && now.nodes().contains(earlier)
        && now.nodes().contains(node)
        && !isDecidedNow(before, writer.volumeOn(node))
        && Volumes.find(now, writer.volumeOn(node), node)
            .filter(NodeVolume::isUnresolved)
            .isEmpty()) {
      simulation.reportViolation("%s runs on %s %s".formatted(writer, node, UNEXPLAINED));
    }
  }

  // One entry may hold the assignment and a change of the node or the service after or before it.
  private void checkAssignment(Snapshot before, Snapshot after, Task task, Writer writer) {
    NodeId from = latestData.get(writer);
    if (from == null || from.equals(task.node())) {
      return;
    }
    List<Service> versions =
        Stream.of(before, after)
            .flatMap(s -> s.services().find(task.serviceId()).stream())
            .toList();
    boolean released = false;
    boolean timedOut = false;
    for (Snapshot state : List.of(before, after)) {
      Node node = state.nodes().get(from);
      // No version exists if one entry creates the service and rolls it back.
      released |= node == null || Mounts.isLeft(state, node);
      for (Service service : versions) {
        released |=
            node != null
                && !PlacementInvariant.meets(node, service.spec().getTask().getPlacement());
        timedOut |= node != null && hasWaited(state, service, task, node, after.at());
      }
    }
    String move = "task %s moves from %s to %s ".formatted(task.id(), from, task.node());
    if (!released && !timedOut) {
      simulation.reportViolation(move + LEFT_VOLUME);
    } else if (!released
        && anyData.getOrDefault(writer, Set.of()).contains(task.node())
        && !writes(task.node(), writer.volumeOn(task.node())).isEmpty()) {
      simulation.reportViolation(move + OLDER_COPY);
    } else if (before.nodes().contains(from)
        && after.nodes().contains(from)
        && !reason(after, task).contains("stayed behind")) {
      simulation.reportViolation(move + UNEXPLAINED);
    }
  }

  private static boolean hasWaited(
      Snapshot state, Service service, Task task, Node node, Instant now) {
    Duration delay = Mounts.rescheduleDelay(state, service.spec(), task);
    Instant since = node.isDown() ? node.status().since() : task.meta().createdAt();
    return (node.lacksItsEngine() || !canTake(state, node.id(), task))
        && (delay.isZero() || !now.isBefore(since.plus(delay)));
  }

  private static String reason(Snapshot snapshot, Task task) {
    ListTasksRequest.Builder request = ListTasksRequest.newBuilder();
    request.getFiltersBuilder().addIdPrefixes(task.id().value());
    return TaskControl.list(snapshot, request.build()).getTasksList().stream()
        .map(docker.swarmkit.v1.Task::getReason)
        .findFirst()
        .orElse("stayed behind"); // the same entry removed the service, which hides its tasks
  }

  static boolean canTake(Snapshot snapshot, NodeId id, Task task) {
    Node node = snapshot.nodes().get(id);
    Service service = snapshot.services().get(task.serviceId());
    return node != null
        && service != null
        && PlacementInvariant.fits(node, service)
        && ConvergenceChecker.hasRoom(snapshot, service, task, node);
  }
}
