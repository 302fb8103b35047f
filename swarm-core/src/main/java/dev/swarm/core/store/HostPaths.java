package dev.swarm.core.store;

import dev.swarm.core.model.HostPath;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.v1.HeldPath;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.HostPathUse;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Looks up the records of one project's host paths. */
public record HostPaths(Table<String, HostPath> table, String stack) {
  private static final TableIndex<HostPath, String> BY_STACK =
      TableIndex.by(path -> path.state().getStack());

  public static HostPaths of(Snapshot snapshot, Service service) {
    return new HostPaths(
        snapshot.table(StoredKinds.HOST_PATHS), StackLabel.of(service.spec().getAnnotations()));
  }

  /** Returns an empty record for a new path. */
  public HostPathState get(String path) {
    return table
        .find(HostPath.idOf(stack, path))
        .map(HostPath::state)
        .orElseGet(() -> HostPathState.newBuilder().setStack(stack).setPath(path).build());
  }

  /** Returns the project's records, sorted by path. */
  public Stream<HostPathState> all() {
    return table
        .in(BY_STACK, stack)
        .map(HostPath::state)
        .sorted(Comparator.comparing(HostPathState::getPath));
  }

  /** Returns the uses of the mount's path, and of the paths above and below it. */
  public List<HostPathUse> uses(HostPathMount mount) {
    return all()
        .filter(state -> mount.overlaps(state.getPath()))
        .flatMap(state -> state.getUsesList().stream())
        .toList();
  }

  /** Returns the project's services, sorted by name. */
  public Stream<Service> services(Table<ServiceId, Service> all) {
    return all.in(Indexes.SERVICES_BY_STACK, stack).sorted(Comparator.comparing(Service::name));
  }

  /** Returns the change that stores a record, unless it is stored already. */
  public Optional<Change> put(HostPathState state) {
    return state.equals(get(state.getPath()))
        ? Optional.empty()
        : Optional.of(new Change.Put<>(StoredKinds.HOST_PATHS, new HostPath(Meta.NONE, state)));
  }

  /** Returns the nodes that have reported this content, sorted by ID. */
  public static List<NodeId> nodesWith(HostPathState state, HostPathContent content) {
    return state.getContentsMap().entrySet().stream()
        .filter(entry -> entry.getValue() == content)
        .map(entry -> new NodeId(entry.getKey()))
        .sorted()
        .toList();
  }

  /** Returns a service's constraints as a use stores them. */
  public static List<String> constraints(ServiceSpec service) {
    return service.getTask().getPlacement().getConstraintsList().stream()
        .map(text -> text.replace(" ", ""))
        .sorted()
        .toList();
  }

  /** A path that was not restored may contain, or be inside, one that was. */
  public static boolean concerns(HeldPath held, HostPathMount mount) {
    return held.getReason() == HeldPath.Reason.NOT_RESTORED
        ? mount.path().equals(held.getPath())
        : HostData.uses(mount, held.getPath());
  }
}
