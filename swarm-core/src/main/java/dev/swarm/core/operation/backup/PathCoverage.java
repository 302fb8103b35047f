package dev.swarm.core.operation.backup;

import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.HostPath;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.spec.BackupPathsLabel;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.Table;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.ProjectState;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeBackup.Mode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Finds the host paths with data, and decides which of them a backup has. */
final class PathCoverage {
  private PathCoverage() {}

  /** Returns the copies in the order of their paths, including those on removed nodes. */
  static List<PathCopy> all(Snapshot state) {
    return mergeNested(defaults(state).decided());
  }

  static List<PathCopy> toCheck(Snapshot state) {
    return defaults(state).toCheck();
  }

  private static DefaultPaths defaults(Snapshot state) {
    Map<String, PathCopy> exact = new TreeMap<>();
    Consumer<PathCopy> add =
        copy -> exact.merge(copy.path() + "\0" + copy.node().value(), copy, PathCopy::with);
    state.services().stream()
        .sorted(Comparator.comparing(Service::name))
        .flatMap(service -> mounted(state, service))
        .forEach(add);
    recorded(state).forEach(add);
    inIdleDirectories(state).forEach(add);
    List<String> known = exact.values().stream().map(PathCopy::path).toList();
    onlyInBackup(state, known).forEach(add);
    return new DefaultPaths(state, exact.values(), stillSaved(state).toList());
  }

  /** Merges each path into an earlier one that includes it. */
  private static List<PathCopy> mergeNested(List<PathCopy> sorted) {
    // Group by node to avoid comparing all pairs: health checks call this often, and a global
    // service has a copy on each node.
    Map<NodeId, List<PathCopy>> byNode = new HashMap<>();
    for (PathCopy copy : sorted) {
      List<PathCopy> copies = byNode.computeIfAbsent(copy.node(), node -> new ArrayList<>());
      Optional<PathCopy> outer = copies.stream().filter(one -> one.includes(copy)).findFirst();
      if (outer.isPresent()) {
        copies.set(copies.indexOf(outer.get()), outer.get().with(copy));
      } else {
        copies.add(copy);
      }
    }
    return byNode.values().stream()
        .flatMap(List::stream)
        .sorted(Comparator.comparing(PathCopy::path).thenComparing(PathCopy::node))
        .toList();
  }

  static List<PathCopy> on(Snapshot state, NodeId node) {
    return all(state).stream().filter(copy -> copy.node().equals(node)).toList();
  }

  static List<PathCopy> covered(Snapshot state) {
    return all(state).stream()
        .filter(copy -> copy.isSaved() && state.nodes().contains(copy.node()))
        .toList();
  }

  private static Stream<PathCopy> mounted(Snapshot state, Service service) {
    return HostData.mounts(service.spec().getTask())
        .filter(mount -> !mount.isSharedBy(service.spec()))
        .filter(mount -> !HostPathRule.isSpecial(HostPaths.of(state, service).get(mount.path())))
        .flatMap(mount ->
            nodes(state, service, mount)
                .distinct()
                .map(node -> copyOn(state, service, mount, node)));
  }

  private static PathCopy copyOn(
      Snapshot state, Service service, HostPathMount mount, NodeId node) {
    String stack = StackLabel.of(service.spec().getAnnotations());
    boolean ownedByStack =
        !stack.isEmpty()
            && (mount.writes() || isInDirectory(state, List.of(stack), mount.path(), node));
    return new PathCopy(
        mount.path(),
        node,
        BackupPathsLabel.of(service.spec(), mount),
        isNeeded(service, mount),
        List.of(service),
        ownedByStack ? List.of(stack) : List.of());
  }

  private static boolean isNeeded(Service service, HostPathMount mount) {
    return !mount.path().matches("(/var)?/tmp")
        && (mount.writes() || (mount.creates() && !service.mode().isGlobal()));
  }

  private static Stream<NodeId> nodes(Snapshot state, Service service, HostPathMount mount) {
    HostPathRule rule = new HostPathRule(state, service);
    List<NodeId> tied = rule.mounts().contains(mount) ? rule.limit(mount).homes() : List.of();
    if (!tied.isEmpty()) {
      return tied.stream();
    }
    if (HostPathMount.binds(service.spec().getTask()).noneMatch(mount::equals)) {
      return Volumes.all(state).stream()
          .filter(
              copy -> copy.isLatest() && boundPath(state, copy).equals(Optional.of(mount.path())))
          .map(NodeVolume::node);
    }
    // Use both the recorded nodes and the tasks' nodes: a replica that was scaled away has no task,
    // and a global service has no record.
    Table<Slot, NodeId> recorded = state.volumeNodes().getOrDefault(service.id(), Table.empty());
    return Stream.concat(
        recorded.stream(),
        state.tasksOf(service.id()).slots().keys().stream()
            .flatMap(slot ->
                slot instanceof Slot.OnNode(NodeId node)
                    ? Stream.of(node)
                    : rule.lastNode(slot).stream()));
  }

  /**
   * Returns the recorded paths of removed services, which keep their data while their project is
   * down.
   */
  private static Stream<PathCopy> recorded(Snapshot state) {
    return state.table(StoredKinds.HOST_PATHS).stream()
        .sorted(Comparator.comparing(HostPath::id))
        .map(HostPath::state)
        .filter(path -> !HostPathRule.isSpecial(path))
        .filter(path -> HostData.isData(new HostPathMount(path.getPath(), true, false)))
        .flatMap(path -> ofRemovedServices(state, path));
  }

  private static Stream<PathCopy> ofRemovedServices(Snapshot state, HostPathState path) {
    return path.getUsesList().stream()
        .filter(use -> state.serviceNamed(use.getService()).isEmpty())
        .map(use -> PathCopy.unmounted(path.getPath(), use.getNodeId(), List.of(path.getStack())));
  }

  /** Returns the sources of the projects that are down, or have returned to Docker Compose. */
  private static Stream<PathCopy> inIdleDirectories(Snapshot state) {
    return state.table(StoredKinds.PROJECTS).keys().stream()
        .sorted()
        .filter(stack -> !StackVolumes.isDeployed(state, stack))
        .map(stack -> ProjectControl.find(state, stack))
        .flatMap(PathCoverage::sourcesOf);
  }

  private static Stream<PathCopy> sourcesOf(ProjectState project) {
    String node = project.getDirectory().getNodeId();
    return project.getDirectory().getSourcesList().stream()
        .map(source -> HostPathMount.normalize(source.getPath()))
        .map(path -> PathCopy.unmounted(path, node, List.of(project.getStack())));
  }

  /** Returns the saved paths that overlap none of the {@code known} ones. */
  private static List<PathCopy> onlyInBackup(Snapshot state, List<String> known) {
    List<PathCopy> copies = new ArrayList<>();
    for (VolumeBackup saved : stillSaved(state).toList()) {
      if (known.stream().noneMatch(new HostPathMount(saved.getName(), true, false)::overlaps)) {
        List<String> removedStacks =
            saved.getStacksList().stream()
                .filter(stack -> !StackVolumes.isDeployed(state, stack))
                .toList();
        copies.add(PathCopy.unmounted(saved.getName(), saved.getNodeId(), removedStacks));
      }
    }
    return copies;
  }

  /**
   * Returns the host paths in the last backup. Like a volume, a path stays in the backups after its
   * services are removed, until it is deleted or the operator uses {@code --forget}.
   */
  private static Stream<VolumeBackup> stillSaved(Snapshot state) {
    StoredBackup latest = BackupCatalog.latest(state).orElse(StoredBackup.getDefaultInstance());
    return latest.getVolumesList().stream()
        .filter(saved ->
            TaskData.named(saved.getName()) instanceof TaskData.HostPath
                && saved.getMode() != Mode.OFF
                && (saved.hasSnapshot() || !saved.getByDefault()))
        .filter(saved ->
            BackupCatalog.plan(state).getForgottenVolumesOrDefault(saved.getName(), 0)
                < latest.getIndex());
  }

  /**
   * Returns the host directory that a volume's driver options bind it to. A copy with a data ID is
   * never bound, because nodes mark only volumes without options.
   */
  static Optional<String> boundPath(Snapshot state, NodeVolume copy) {
    if (copy.mark().getDataId() != 0) {
      return Optional.empty();
    }
    return Volumes.users(state, copy.name()).stream()
        .flatMap(user -> HostData.boundPath(user.mount()).stream())
        .findFirst();
  }

  /**
   * Returns the name under which backups list a volume or a host path. A path is normalized, and a
   * volume that is bound to a host directory is listed as that directory.
   */
  static String nameInBackups(Snapshot state, String name) {
    return switch (TaskData.named(name)) {
      case TaskData.HostPath(String path) -> HostPathMount.normalize(path);
      case TaskData.Volume(String volume) ->
          Volumes.named(state, volume).stream()
              .flatMap(copy -> boundPath(state, copy).stream())
              .findFirst()
              .orElse(volume);
    };
  }

  static boolean isInProjectDirectory(Snapshot state, PathCopy copy) {
    return isInDirectory(state, copy.stacks(), copy.path(), copy.node());
  }

  static boolean isInDirectory(Snapshot state, List<String> stacks, String path, NodeId node) {
    return stacks.stream()
        .map(stack -> ProjectControl.find(state, stack).getDirectory())
        .anyMatch(directory ->
            directory.getNodeId().equals(node.value())
                && (path + "/").startsWith(directory.getPath() + "/"));
  }
}
