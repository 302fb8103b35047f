package dev.swarm.core.data.volume;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Lets the engine create a project's read-only host path that no node has, as Docker Compose does.
 *
 * <p>The operator may fill that directory later. It therefore counts as a writable path, so that no
 * task ever gets a second, empty directory on another node.
 *
 * @param before the state before a deploy
 * @param planned the state after that deploy
 * @param lacks whether a node has just reported a path as missing
 */
public record MissingPaths(Snapshot before, Snapshot planned, BiPredicate<NodeId, String> lacks) {
  /** Returns the spec with the paths that it must create, or that an earlier deploy has created. */
  public ServiceSpec create(ServiceSpec spec) {
    ServiceSpec.Builder result = spec.toBuilder();
    Set<String> created = new TreeSet<>();
    for (HostPathMount mount : HostPathMount.of(spec)) {
      if (!mount.writes() && (wasCreated(spec, mount) || canCreate(mount))) {
        ContainerSpec.Builder container = result.getTaskBuilder().getContainerBuilder();
        for (Mount.Builder bind : container.getMountsBuilderList()) {
          if (isPlainBindOf(bind, mount.path())) {
            bind.getBindOptionsBuilder().setCreatemountpoint(true);
            created.add(mount.path());
          }
        }
      }
    }
    if (!created.isEmpty()) {
      result
          .getTaskBuilder()
          .getContainerBuilder()
          .putLabels(ProjectLabels.CREATED_PATHS, String.join(":", created));
    }
    return result.build();
  }

  /**
   * Whether the mount is a read-only bind of the path that a deploy may create. A mount with
   * options is excluded, because it may have {@code create_host_path: false}. So is a path with a
   * colon, which separates the paths in the label that records them.
   */
  private static boolean isPlainBindOf(Mount.Builder mount, String path) {
    return mount.getType() == Mount.Type.BIND
        && mount.getReadonly()
        && !mount.hasBindOptions()
        && !path.contains(":")
        && HostPathMount.normalize(mount.getSource()).equals(path);
  }

  /**
   * Whether an earlier deploy has created the path for this service. After {@code compose down},
   * the service's label is gone, and only the path's record shows that the service has used it.
   */
  private boolean wasCreated(ServiceSpec spec, HostPathMount mount) {
    String name = spec.getAnnotations().getName();
    Optional<Service> old = before.serviceNamed(name);
    if (old.isPresent()) {
      return HostPathMount.createdPaths(old.get().spec().getTask()).contains(mount.path());
    }
    return planned.serviceNamed(name).stream()
        .flatMap(service -> HostPaths.of(before, service).get(mount.path()).getUsesList().stream())
        .anyMatch(use -> use.getService().equals(name));
  }

  private boolean canCreate(HostPathMount mount) {
    boolean allNodesLackIt =
        before.nodes().stream()
            .filter(node -> node.supportsRuntime(TaskPolicy.CONTAINER) || !node.isReady())
            .allMatch(node -> lacks.test(node.id(), mount.path()));
    return allNodesLackIt
        && !mayBeLost(mount)
        // A writer creates the path by itself.
        && mountsInside(planned, mount).noneMatch(HostPathMount::writes);
  }

  /** Whether a service has had the path, perhaps on a node that has been removed since. */
  private boolean mayBeLost(HostPathMount mount) {
    return mountsInside(before, mount).findAny().isPresent()
        || OverlappingPaths.of(before.table(StoredKinds.HOST_PATHS), mount)
            .flatMap(state -> state.getUsesList().stream())
            .anyMatch(use -> !before.nodes().contains(new NodeId(use.getNodeId())));
  }

  private static Stream<HostPathMount> mountsInside(Snapshot state, HostPathMount mount) {
    return state.services().stream()
        .map(Service::spec)
        .flatMap(spec -> HostPathMount.binds(spec.getTask()))
        .filter(other -> other.isInside(mount.path()));
  }
}
