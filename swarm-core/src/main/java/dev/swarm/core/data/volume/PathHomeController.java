package dev.swarm.core.data.volume;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.PathHome;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.TableIndex;
import dev.swarm.core.store.VolumeNodes;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.v1.PathHomeState;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The controller that records where a single replica has written its host paths; see {@link
 * PathHomes}.
 */
public final class PathHomeController implements Controller<PathHomeController.HomeKey> {
  /** How many records of removed services are kept. */
  private static final int UNUSED_MAX = 1000;

  private static final int FORMER_NODES_MAX = 32;

  private static final TableIndex<Service, Boolean> PATH_WRITERS =
      TableIndex.where(service -> writesPaths(service.template()));

  /** The work queue key for one service name. */
  public record HomeKey(String service) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "host paths of service " + service;
    }
  }

  @Override
  public Class<HomeKey> keys() {
    return HomeKey.class;
  }

  @Override
  public Stream<HomeKey> all(Snapshot snapshot) {
    return snapshot.services().in(PATH_WRITERS, true).map(Service::name).sorted().map(HomeKey::new);
  }

  private static boolean writesPaths(TaskTemplate template) {
    return !HostData.writtenPaths(template.spec()).isEmpty();
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super HomeKey> wake) {
    if (!now.has(ClusterFeature.DATA_SAFETY)) {
      return;
    }
    // The feature level may have risen, or a restore may have given a path another node.
    if (!delta.clusters().isEmpty() || HeldPaths.changedNodes(delta).findAny().isPresent()) {
      all(now).forEach(wake);
    }
    delta
        .of(StoredKinds.PATH_HOMES)
        .forEach(changed -> wake.accept(new HomeKey(changed.latest().id())));
    for (Delta.Changed<Service> changed : delta.services()) {
      if (writesPaths(changed.latest().template())) {
        wake.accept(new HomeKey(changed.latest().name()));
      }
    }
    for (Delta.Changed<Task> changed : delta.tasks()) {
      Task task = changed.latest();
      // Any task of a writer can decide which slot is its replica's.
      Service service = now.services().get(task.serviceId());
      if (writesPaths(task.template()) || (service != null && writesPaths(service.template()))) {
        wake.accept(new HomeKey(task.template().service().getName()));
      }
    }
    for (Delta.Changed<Node> changed : delta.nodes()) {
      if (Delta.concernsTasks(changed)) {
        PathHomes.on(now, changed.latest().id())
            .forEach(home -> wake.accept(new HomeKey(home.id())));
        // A writer has no record yet if its constraints have excluded its node.
        all(now)
            .filter(key -> !now.table(StoredKinds.PATH_HOMES).contains(key.service()))
            .forEach(wake);
      }
    }
  }

  @Override
  public Plan reconcile(Snapshot snapshot, HomeKey key, Instant now) {
    Service service = snapshot.serviceNamed(key.service()).orElse(null);
    Plan.Builder plan = Plan.builder();
    Stream<Change> changes =
        service == null ? forgetOldestUnused(snapshot) : update(snapshot, service).stream();
    changes.forEach(change -> plan.add(new Command.Make(change, Cause.Plain.VOLUME_CHANGED)));
    return plan.build();
  }

  private static Optional<Change> update(Snapshot snapshot, Service service) {
    Optional<PathHome> stored = snapshot.table(StoredKinds.PATH_HOMES).find(service.name());
    if (!PathHomes.isRecorded(snapshot, service)) {
      return stored.map(home -> new Change.Remove(StoredKinds.PATH_HOMES, home.id()));
    }
    Slot slot = new PathHomes(snapshot, service).slot();
    Optional<NodeId> writtenOn = VolumeNodes.ofHostPaths(snapshot, service.id(), slot);
    if (writtenOn.isEmpty() && stored.isEmpty()) {
      writtenOn = startingOn(snapshot, service, slot);
    }
    Node node =
        writtenOn
            .flatMap(snapshot.nodes()::find)
            .filter(found -> VolumeUsers.admits(service, found))
            .orElse(null);
    if (node == null || !writesPaths(service.template())) {
      return Optional.empty();
    }
    PathHomeState old =
        stored
            .filter(home -> home.node().equals(node.id()))
            .map(PathHome::state)
            .orElse(PathHomeState.getDefaultInstance());
    PathHomeState.Builder next =
        old.toBuilder()
            .setService(service.name())
            .setStack(StackLabel.of(service.spec().getAnnotations()))
            .setNodeId(node.idText())
            .clearReleased()
            .clearLocalPaths()
            .clearSharedPaths();
    stored
        .filter(home -> !home.node().equals(node.id()))
        .ifPresent(left -> next.addAllFormerNodeIds(formerNodes(left, node)));
    for (String path : HostData.writtenPaths(service.spec().getTask())) {
      // A node that has booted without its file server must not make the empty mount point a home.
      if (HostData.isOnSharedMount(node.description(), path)
          || old.getSharedPathsList().contains(path)) {
        next.addSharedPaths(path);
      } else {
        next.addLocalPaths(path);
      }
    }
    return next.build().equals(old) ? Optional.empty() : Optional.of(PathHomes.put(next));
  }

  private static List<String> formerNodes(PathHome left, Node next) {
    return Stream.concat(
            Stream.of(left.state().getNodeId()), left.state().getFormerNodeIdsList().stream())
        .filter(id -> !id.equals(next.idText()))
        .limit(FORMER_NODES_MAX)
        .toList();
  }

  /**
   * Returns the node of a starting task that has writable host paths. It counts, because a task
   * writes before it is healthy.
   */
  private static Optional<NodeId> startingOn(Snapshot snapshot, Service service, Slot slot) {
    return snapshot.tasksIn(service.id(), slot).stream()
        .filter(task -> task.state() == TaskState.STARTING && writesPaths(task.template()))
        .map(Task::node)
        .findFirst();
  }

  private static Stream<Change> forgetOldestUnused(Snapshot snapshot) {
    Table<String, PathHome> homes = snapshot.table(StoredKinds.PATH_HOMES);
    if (homes.size() <= UNUSED_MAX) {
      return Stream.empty();
    }
    return homes.stream()
        .filter(home -> snapshot.serviceNamed(home.id()).isEmpty())
        .sorted(
            Comparator.comparingLong((PathHome home) -> -home.meta().version())
                .thenComparing(PathHome::id))
        .skip(UNUSED_MAX)
        .limit(Plan.COMMANDS_MAX)
        .map(home -> new Change.Remove(StoredKinds.PATH_HOMES, home.id()));
  }
}
