package dev.swarm.core.volume;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.spec.RescheduleDelay;
import dev.swarm.core.spec.Storage;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeNodes;
import docker.swarmkit.v1.Mount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds where a task's data is, and which copies the task must not use. */
public final class VolumeRule {
  /**
   * The node that has a task's data in one volume. The node may have been removed.
   *
   * @param inherited whether the data was imported, or written by a service that is gone
   */
  public record Home(String volume, NodeId node, boolean inherited) {}

  private final Snapshot snapshot;

  /** For each service and volume name, the node whose copy each replica number inherits. */
  private final Map<List<String>, Map<Integer, NodeId>> inheritances = new HashMap<>();

  public VolumeRule(Snapshot snapshot) {
    this.snapshot = snapshot;
  }

  /**
   * Returns why no task may use the node's copy of a volume now. The tasks that use the copy are
   * stopped, and the tasks that need it wait without a time limit.
   */
  private static Optional<String> hold(Snapshot snapshot, String name, Node node) {
    if (Volumes.isFrozen(snapshot, name, node.id())) {
      return Optional.of("whose volume %s is being moved or exported".formatted(name));
    }
    return Volumes.find(snapshot, name, node.id())
        .filter(copy -> copy.state() == State.INCOMPLETE)
        .map(
            _ ->
                ("whose copy of volume %1$s is incomplete: finish its move or import, or run"
                        + " 'swarm volume rm %1$s --node %2$s'")
                    .formatted(name, node.name()));
  }

  /** Returns why the task may not use one of its volumes on the node, for the task's status. */
  public static Optional<String> hold(Snapshot snapshot, Task task, Node node) {
    if (task.template().spec().getContainer().getMountsCount() == 0) {
      return Optional.empty();
    }
    return VolumeNames.mounted(task.template(), task.slot(), node).stream()
        .flatMap(name -> hold(snapshot, name, node).stream())
        .findFirst()
        .or(() -> task.occupiesNode() ? Optional.empty() : renamed(snapshot, task, node))
        .map(why -> VolumeNodes.WAITING + node.name() + ", " + why);
  }

  /** Returns why the task must wait, if a new host name would give it a new and empty volume. */
  private static Optional<String> renamed(Snapshot snapshot, Task task, Node node) {
    for (Mount mount : VolumeNames.written(task.template())) {
      if (!mount.getSource().contains(".Node.Hostname")) {
        continue;
      }
      String name = VolumeNames.of(mount, task.template(), task.slot(), node);
      Optional<NodeVolume> former =
          Volumes.find(snapshot, name, node.id()).isPresent()
              ? Optional.empty()
              : underAnotherHostname(snapshot, task, mount, node);
      if (former.isPresent()) {
        return Optional.of(
            ("whose new host name changes volume %1$s to %2$s: to keep the data, mount %1$s by its"
                    + " name or start the node's daemon with the former --hostname; to start"
                    + " without it, run 'swarm volume rm %1$s --node %3$s'")
                .formatted(former.get().name(), name, node.name()));
      }
    }
    return Optional.empty();
  }

  private static Optional<NodeVolume> underAnotherHostname(
      Snapshot snapshot, Task task, Mount mount, Node node) {
    Node anyName = node.withDescription(node.description().toBuilder().setHostname("*").build());
    String glob = VolumeNames.of(mount, task.template(), task.slot(), anyName);
    Pattern names = Pattern.compile(Pattern.quote(glob).replace("*", "\\E.+\\Q"));
    List<String> mounted = VolumeNames.mounted(task.template(), task.slot(), node);
    return Volumes.on(snapshot, node.id()).stream()
        .filter(copy -> copy.state() == State.CURRENT && !mounted.contains(copy.name()))
        .filter(copy -> copy.services().contains(task.template().service().getName()))
        .filter(copy -> names.matcher(copy.name()).matches())
        .findFirst();
  }

  /** Returns the records of the replica's data on the node. */
  public List<VolumeWriter> writersOn(Task task, NodeId node) {
    return VolumeNames.written(task.template()).stream()
        .flatMap(mount -> writer(snapshot, task, mount).stream())
        .filter(writer -> writer.node().equals(node))
        .toList();
  }

  /** Whether a task must stop, because its copy is on hold or the operator chose another copy. */
  public static boolean mustLeave(Snapshot snapshot, Task task, Node node) {
    if (!task.occupiesNode() || task.template().spec().getContainer().getMountsCount() == 0) {
      return false;
    }
    boolean released = !task.attempt().hasRun() && !task.attempt().volumeLeftOn().isNone();
    return hold(snapshot, task, node).isPresent()
        || (!released
            && VolumeNames.written(task.template()).stream()
                .flatMap(mount -> writer(snapshot, task, mount).stream())
                .anyMatch(writer -> writer.redirected() && !writer.node().equals(node.id())));
  }

  /** Returns the nodes on which the change may have put a copy on hold, or ended a hold. */
  public static List<NodeId> changedHolds(Delta delta) {
    if (delta.objects().isEmpty()) {
      return List.of();
    }
    return Stream.concat(
            delta.of(StoredKinds.VOLUME_OPERATIONS).stream()
                .map(changed -> changed.latest().source()),
            delta.of(StoredKinds.VOLUMES).stream()
                .filter(changed -> isIncomplete(changed.before()) != isIncomplete(changed.after()))
                .map(changed -> changed.latest().node()))
        .toList();
  }

  private static boolean isIncomplete(Optional<NodeVolume> copy) {
    return copy.filter(found -> found.state() == State.INCOMPLETE).isPresent();
  }

  /** Returns how long the task waits for the node with its data. */
  public static RescheduleDelay delay(Snapshot snapshot, Service service, Storage storage) {
    return RescheduleDelay.of(
        service.spec().getAnnotations(),
        storage,
        snapshot.cluster().flatMap(Cluster::rescheduleDelay));
  }

  /** Returns how long an assigned task waits for its Down node. */
  public static RescheduleDelay delay(Snapshot snapshot, Service service, Task task) {
    // A global task's data cannot be left behind.
    Storage storage = task.slot() instanceof Slot.Replica ? storage(snapshot, task) : Storage.NONE;
    return storage == Storage.NONE
            && RescheduleDelay.runsOnce(service.mode(), task.template().policy())
        ? RescheduleDelay.ofSingleRun(service.spec().getAnnotations())
        : delay(snapshot, service, storage);
  }

  /** Classifies an assigned task's mounts by its spec and by what its node reports. */
  public static Storage storage(Snapshot snapshot, Task task) {
    Storage declared = Storage.of(task.template().spec());
    Node node = snapshot.nodes().get(task.node());
    boolean shared =
        declared == Storage.LOCAL
            && node != null
            && VolumeNames.written(task.template()).stream()
                .map(mount -> VolumeNames.of(mount, task.template(), task.slot(), node))
                .allMatch(name -> Storage.isShared(node.description(), name));
    return shared ? Storage.SHARED : declared;
  }

  /** Whether the change set or cleared the swarm's default for {@code --reschedule-after}. */
  public static boolean changesDefaultDelay(Delta delta) {
    return delta.clusters().stream()
        .anyMatch(
            changed ->
                !changed
                    .before()
                    .flatMap(Cluster::rescheduleDelay)
                    .equals(changed.after().flatMap(Cluster::rescheduleDelay)));
  }

  /** Returns the home of each of the replica's node-local volumes that has data. */
  public List<Home> homes(Task task) {
    if (!(task.slot() instanceof Slot.Replica(int replica))) {
      return List.of();
    }
    List<Home> homes = new ArrayList<>();
    for (Mount mount : VolumeNames.written(task.template())) {
      String source = VolumeNames.of(mount, task.template(), task.slot(), null);
      recorded(task, mount, source)
          .or(() -> starting(task, mount).map(node -> new Home(source, node, false)))
          .or(() -> inherited(task, source, replica).map(node -> new Home(source, node, true)))
          .ifPresent(homes::add);
    }
    return homes.isEmpty() ? VolumeReaders.homes(snapshot, task) : homes;
  }

  private Optional<Home> recorded(Task task, Mount mount, String source) {
    return snapshot.featureLevel() >= FeatureLevel.VOLUMES
        ? writer(snapshot, task, mount).map(found -> new Home(found.volume(), found.node(), false))
        : VolumeNodes.of(snapshot, task.serviceId(), task.slot())
            .map(node -> new Home(source, node, false));
  }

  /** An earlier task may already write the volume, although its node has not reported that yet. */
  private Optional<NodeId> starting(Task task, Mount mount) {
    return snapshot.tasksIn(task.serviceId(), task.slot()).reversed().stream()
        .filter(other -> other.occupiesNode() && !other.isHeld())
        .filter(
            other ->
                VolumeNames.written(other.template()).stream()
                    .anyMatch(same -> same.getSource().equals(mount.getSource())))
        .map(Task::node)
        .findFirst();
  }

  private Optional<NodeId> inherited(Task task, String name, int replica) {
    String service = task.template().service().getName();
    return Optional.ofNullable(
        inheritances
            .computeIfAbsent(List.of(service, name), _ -> inheritance(service, name))
            .get(replica));
  }

  /**
   * If no other service uses the volume, each replica inherits the data of the replica that last
   * had its number. The first replica also inherits an only copy, such as an imported one.
   */
  private Map<Integer, NodeId> inheritance(String service, String name) {
    List<NodeVolume> current =
        Volumes.named(snapshot, name).stream().filter(c -> c.state() == State.CURRENT).toList();
    if (current.stream()
        .flatMap(copy -> Volumes.services(snapshot, copy).stream())
        .anyMatch(user -> !user.name().equals(service))) {
      return Map.of();
    }
    List<NodeVolume> foreign =
        current.stream().filter(copy -> !copy.services().equals(List.of(service))).toList();
    Map<Integer, NodeId> nodes = new HashMap<>();
    if (current.size() == 1 && foreign.size() == 1) {
      nodes.put(1, foreign.getFirst().node());
    }
    foreign.stream()
        .flatMap(copy -> Volumes.writers(snapshot, copy).stream())
        .sorted(Comparator.comparingLong(writer -> writer.meta().version()))
        .forEach(writer -> nodes.put(writer.replica(), writer.node()));
    return nodes;
  }

  /** Whether the node has a copy of one of the task's volumes that the task must not trust. */
  public boolean hasOlderCopy(Task task, Node node) {
    for (Mount mount : VolumeNames.written(task.template())) {
      String name = VolumeNames.of(mount, task.template(), task.slot(), node);
      NodeVolume copy = Volumes.find(snapshot, name, node.id()).orElse(null);
      if (copy != null
          && !Storage.isShared(node.description(), name)
          && (copy.state() == State.LEFT_BEHIND
              || writer(snapshot, task, mount)
                  .filter(writer -> writer.formerNodes().contains(node.id()))
                  .isPresent())) {
        return true;
      }
    }
    return false;
  }

  public boolean isShared(Home home) {
    return Volumes.isShared(snapshot, home.volume(), home.node());
  }

  /** Whether a task on {@code node} has the data, because it is there or both nodes share it. */
  public boolean reaches(NodeId node, Home home) {
    return home.node().equals(node)
        || (isShared(home) && Volumes.isShared(snapshot, home.volume(), node));
  }

  private static Optional<VolumeWriter> writer(Snapshot snapshot, Task task, Mount mount) {
    if (!(task.slot() instanceof Slot.Replica(int replica))) {
      return Optional.empty();
    }
    String source = VolumeNames.of(mount, task.template(), task.slot(), null);
    return snapshot
        .table(StoredKinds.VOLUME_WRITERS)
        .find(VolumeWriter.id(task.template().service().getName(), replica, source));
  }
}
