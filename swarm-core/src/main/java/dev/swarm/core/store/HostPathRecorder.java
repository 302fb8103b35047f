package dev.swarm.core.store;

import dev.swarm.core.model.HostPath;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.v1.HeldPath;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.HostPathUse;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records where the services of projects write their host paths, while a Raft entry is applied.
 * Frozen: see {@link SchemaRules}.
 */
final class HostPathRecorder {
  /** Beyond this many uses, a path forgets removed services whose node another use names. */
  private static final int USES_MAX = 100;

  private final SnapshotEditor store;

  HostPathRecorder(SnapshotEditor store) {
    this.store = store;
  }

  /**
   * A task that may have started gives a service its first node. Only a task that runs moves it.
   */
  void advanced(Task before, Task after) {
    if (after.template().spec().getContainer().getMountsCount() == 0
        || !(after.slot() instanceof Slot.Replica)
        || !before.occupiesNode()
        || !before.isRunnable()
        || VolumeNodes.hasRun(before)) {
      return;
    }
    boolean unreported =
        !before.isHeld()
            && (!after.isRunnable()
                || after.state() == TaskState.SHUTDOWN
                || after.state() == TaskState.ORPHANED);
    if (!unreported && !VolumeNodes.hasStarted(after)) {
      return;
    }
    Service service = store.serviceNamed(after.template().service().getName());
    ServiceSpec spec =
        service != null
            ? service.spec()
            : ServiceSpec.newBuilder()
                .setAnnotations(after.template().service())
                .setTask(after.template().spec())
                .build();
    boolean admitted = service != null && admits(service, after.node());
    // The service's new constraints must not bind it to a node that they exclude.
    HostPathUse use =
        use(
            admitted ? spec : spec.toBuilder().setTask(after.template().spec()).build(),
            after.node());
    for (HostPathMount mount : written(spec, after.template().spec())) {
      List<HostPathUse> own =
          paths(spec).uses(mount).stream().filter(old -> isOf(spec, old)).toList();
      if (admitted && VolumeNodes.hasRun(after)) {
        add(spec, mount, use);
        leave(spec, mount, old -> !old.getConstraintsList().equals(use.getConstraintsList()));
      } else if (own.isEmpty()) {
        add(spec, mount, use);
      }
    }
  }

  /** New constraints that still allow a service's node keep the service bound to that node. */
  void serviceChanged(@Nullable Service old, Service service) {
    ServiceSpec spec = service.spec();
    if (old != null && old.spec().equals(spec)) {
      return;
    }
    for (HostPathMount mount : written(spec, spec.getTask())) {
      if (old != null && wroteUntracked(old.spec(), mount)) {
        convert(service, mount);
      }
      for (HostPathState state : overlapping(spec, mount)) {
        HostPathState.Builder next = state.toBuilder();
        next.getUsesBuilderList().stream()
            .filter(use ->
                use.getService().equals(service.name())
                    && admits(service, new NodeId(use.getNodeId())))
            .forEach(use -> use.clearConstraints().addAllConstraints(HostPaths.constraints(spec)));
        put(spec, next);
      }
    }
  }

  private static boolean wroteUntracked(ServiceSpec old, HostPathMount mount) {
    return HostPathMount.binds(old.getTask())
        .anyMatch(bind ->
            bind.writes()
                && bind.path().equals(mount.path())
                && !HostPathMount.of(old).contains(bind));
  }

  /** Forgets the nodes' answers about a path that was never written and is no longer mounted. */
  void serviceRemoved(Service service) {
    for (HostPathMount mount : HostPathMount.of(service.spec())) {
      HostPaths paths = paths(service.spec());
      HostPathState state = paths.get(mount.path());
      if (state.getUsesCount() > 0) {
        put(service.spec(), state.toBuilder());
      } else if (paths
          .services(store.services())
          .flatMap(other -> HostPathMount.of(other.spec()).stream())
          .noneMatch(other -> other.path().equals(mount.path()))) {
        store.apply(
            new Change.Remove(StoredKinds.HOST_PATHS, HostPath.idOf(paths.stack(), mount.path())));
      }
    }
  }

  /** Lets all users of a path follow it to the node on which it is restored. */
  void follow(HeldPath held) {
    String from = held.getFormerNodeId();
    String to = held.getNodeId();
    if (from.equals(to)) {
      return;
    }
    store.services().stream()
        .filter(service ->
            HostData.mounts(service.spec().getTask())
                .anyMatch(mount -> mount.writes() && HostPaths.concerns(held, mount)))
        .forEach(service -> store.moveHostPaths(service.id(), new NodeId(from), new NodeId(to)));
    for (HostPath record :
        store.table(StoredKinds.HOST_PATHS).stream()
            .sorted(Comparator.comparing(HostPath::id))
            .toList()) {
      HostPathState old = record.state();
      if (HostPaths.concerns(held, new HostPathMount(old.getPath(), true, false))) {
        HostPathState.Builder next =
            old.toBuilder().clearGroups().clearStaleNodes().addStaleNodes(from);
        old.getStaleNodesList().stream()
            .filter(node -> !node.equals(to) && !node.equals(from))
            .forEach(next::addStaleNodes);
        next.getUsesBuilderList().stream()
            .filter(use -> use.getNodeId().equals(from))
            .forEach(use -> use.setNodeId(to));
        store.apply(
            new Change.Put<>(StoredKinds.HOST_PATHS, new HostPath(Meta.NONE, next.build())));
      }
    }
  }

  /** Records where the projects of a lower feature level run. */
  void convert() {
    for (Service service :
        store.services().stream().sorted(Comparator.comparing(Service::name)).toList()) {
      written(service.spec(), service.spec().getTask()).forEach(mount -> convert(service, mount));
    }
  }

  private void convert(Service service, HostPathMount mount) {
    ServiceSpec spec = service.spec();
    List<NodeId> nodes = store.hostPathNodes(service.id());
    for (NodeId node : nodes) {
      HostPathUse.Builder use = use(spec, node).toBuilder().setConverted(true);
      add(spec, mount, (admits(service, node) ? use : use.clearConstraints()).build());
    }
    if (!nodes.isEmpty()) {
      leave(spec, mount, old -> !nodes.contains(new NodeId(old.getNodeId())));
    }
  }

  private void add(ServiceSpec spec, HostPathMount mount, HostPathUse use) {
    HostPathState state = paths(spec).get(mount.path());
    if (state.getUsesList().stream()
        .anyMatch(old -> old.toBuilder().setConverted(use.getConverted()).build().equals(use))) {
      return;
    }
    HostPathState.Builder next = state.toBuilder().addUses(use);
    if (state.getUsesCount() == 0) {
      HostPaths.nodesWith(state, HostPathContent.PATH_DATA)
          .forEach(node -> next.addStaleNodes(node.value()));
    }
    put(spec, next);
  }

  /** Removes some of a service's uses. */
  private void leave(ServiceSpec spec, HostPathMount mount, Predicate<HostPathUse> left) {
    for (HostPathState state : overlapping(spec, mount)) {
      HostPathState.Builder next = state.toBuilder().clearUses();
      for (HostPathUse use : state.getUsesList()) {
        if (isOf(spec, use) && left.test(use)) {
          next.addStaleNodes(use.getNodeId());
          addFormerNode(next, use.getNodeId());
        } else {
          next.addUses(use);
        }
      }
      put(spec, next);
    }
  }

  private void addFormerNode(HostPathState.Builder state, String node) {
    if (store.has(Schema.DATA_SAFETY)) {
      List<String> former =
          Stream.concat(state.getFormerNodeIdsList().stream(), Stream.of(node))
              .distinct()
              .filter(id -> store.node(new NodeId(id)) != null)
              .toList();
      state.clearFormerNodeIds().addAllFormerNodeIds(former);
    }
  }

  /** Omits the redundant uses of removed jobs, because {@code compose run} reuses their names. */
  private void put(ServiceSpec spec, HostPathState.Builder state) {
    for (int i = state.getUsesCount() - 1; i >= 0; i--) {
      HostPathUse use = state.getUses(i);
      if ((use.getJob() || state.getUsesCount() > USES_MAX)
          && store.serviceNamed(use.getService()) == null
          && usesOn(state, use.getNodeId()) > 1) {
        state.removeUses(i);
      }
    }
    List<String> stale =
        state.getStaleNodesList().stream()
            .distinct()
            .filter(node -> usesOn(state, node) == 0)
            .toList();
    paths(spec)
        .put(state.clearStaleNodes().addAllStaleNodes(stale).build())
        .ifPresent(store::apply);
  }

  private static long usesOn(HostPathState.Builder state, String node) {
    return state.getUsesList().stream().filter(use -> use.getNodeId().equals(node)).count();
  }

  private static HostPathUse use(ServiceSpec spec, NodeId node) {
    return HostPathUse.newBuilder()
        .setService(spec.getAnnotations().getName())
        .setNodeId(node.value())
        .addAllConstraints(HostPaths.constraints(spec))
        .setJob(ServiceMode.parse(spec).isJob())
        .build();
  }

  private static boolean isOf(ServiceSpec spec, HostPathUse use) {
    return use.getService().equals(spec.getAnnotations().getName());
  }

  private boolean admits(Service service, NodeId id) {
    Node node = store.node(id);
    return node != null && VolumeUsers.admits(service, node);
  }

  private List<HostPathMount> written(ServiceSpec spec, TaskSpec task) {
    return !store.has(Schema.HOST_PATHS)
        ? List.of()
        : HostPathMount.of(spec, task).stream().filter(HostPathMount::writes).toList();
  }

  private List<HostPathState> overlapping(ServiceSpec spec, HostPathMount mount) {
    return paths(spec).all().filter(state -> mount.overlaps(state.getPath())).toList();
  }

  private HostPaths paths(ServiceSpec spec) {
    return new HostPaths(store.table(StoredKinds.HOST_PATHS), StackLabel.of(spec.getAnnotations()));
  }
}
