package dev.swarm.core.operation.backup;

import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.data.volume.HeldPaths;
import dev.swarm.core.data.volume.MoveObstacles;
import dev.swarm.core.data.volume.RestoredNodes;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Project;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.orchestration.move.VolumeGroup;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.HeldPath;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.ProjectState;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeRestore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Records the restore of host paths. A path has no mark, so the files that a node has there are
 * never trusted: its tasks wait until a backup is installed, or the operator accepts them.
 */
final class PathRestores {
  private PathRestores() {}

  /** Returns the node that has the data that continues a backup. */
  static NodeId home(Snapshot state, VolumeBackup saved) {
    List<String> stacks = saved.getStacksList();
    List<NodeId> nodes =
        PathCoverage.all(state).stream()
            .filter(copy -> copy.path().equals(saved.getName()))
            .filter(copy -> stacks.isEmpty() || !Collections.disjoint(copy.stacks(), stacks))
            .map(PathCopy::node)
            .toList();
    return nodes.size() == 1 ? nodes.getFirst() : new NodeId(saved.getNodeId());
  }

  /** A project's directory has one node, so all its paths leave a lost node together. */
  static DataGroup group(Snapshot state, String name, NodeId home) {
    List<PathCopy> paths = PathCoverage.on(state, home);
    DataGroup group = DataGroup.of(state, List.of(name), home, paths);
    if (!VolumeRestores.isLost(state, home)) {
      return group;
    }
    List<String> stacks =
        group.paths().stream()
            .filter(copy -> PathCoverage.isInProjectDirectory(state, copy))
            .flatMap(copy -> copy.stacks().stream())
            .toList();
    Stream<String> others =
        paths.stream()
            .filter(copy -> !Collections.disjoint(copy.stacks(), stacks))
            .map(PathCopy::path);
    return DataGroup.of(state, Stream.concat(Stream.of(name), others).toList(), home, paths);
  }

  /** Returns another node for a lost node's paths, if possible one that suits their services. */
  static Optional<NodeId> refuge(Snapshot state, List<PathCopy> paths) {
    Comparator<Node> bestFirst =
        Comparator.comparing((Node node) -> !suitsServices(node, paths))
            .thenComparing(node -> !canTake(state, node, paths, PathCopy::isSaved))
            .thenComparingLong(
                node -> state.tasksOnInOrder(node.id()).filter(Task::occupiesNode).count())
            .thenComparing(Node::id);
    return state.nodes().stream()
        .filter(node -> node.isReady() && node.isActive() && VolumeGroup.canRestore(node))
        .filter(node -> canTake(state, node, paths, PathCopy::isRequired))
        .min(bestFirst)
        .map(Node::id);
  }

  private static boolean canTake(
      Snapshot state, Node node, List<PathCopy> paths, Predicate<PathCopy> which) {
    return paths.stream()
        .filter(which)
        .allMatch(copy -> obstacle(state, copy.path(), copy.node(), node.id()).isEmpty());
  }

  private static boolean suitsServices(Node node, List<PathCopy> paths) {
    return paths.stream()
        .flatMap(copy -> copy.services().stream())
        .allMatch(service -> VolumeUsers.admits(service, node));
  }

  static Optional<String> obstacle(Snapshot state, String path, NodeId home, NodeId node) {
    if (!home.equals(node) && !VolumeRestores.isLost(state, home)) {
      return Optional.of(
          "host path %s stays on node %s; restore it there, or use --as"
              .formatted(path, state.nodeName(home)));
    }
    Optional<String> ofNode = MoveObstacles.ofNode(state, node);
    return ofNode.isPresent() ? ofNode : collision(state, path, home, node);
  }

  static Optional<String> collision(Snapshot state, String path, NodeId home, NodeId node) {
    if (home.equals(node)) {
      return Optional.empty();
    }
    HostPathMount restored = new HostPathMount(path, true, false);
    for (PathCopy own : PathCoverage.on(state, node)) {
      boolean overlaps =
          own.path().equals(path) || (own.isSaved() && restored.overlaps(own.path()));
      if (own.needed() && overlaps) {
        return Optional.of(
            "node %s has other data in host path %s".formatted(state.nodeName(node), own.path()));
      }
    }
    return Optional.empty();
  }

  /**
   * Gives the paths of a state file's lost nodes to the same machines under their new IDs. A state
   * file has no data, so the name of a machine decides, unless it has none of its projects' files.
   */
  static List<Change> onOwnDisks(Snapshot resumed) {
    List<Change> changes = new ArrayList<>();
    for (Node old : resumed.nodes().stream().sorted(Comparator.comparing(Node::id)).toList()) {
      List<NodeId> namesakes =
          resumed.nodes().stream()
              .filter(next -> next.hostname().equals(old.hostname()) && next.isReady())
              .filter(next -> RestoredNodes.mayReplace(resumed, old, next))
              .map(Node::id)
              .toList();
      if (namesakes.size() != 1) {
        continue;
      }
      NodeId next = namesakes.getFirst();
      for (PathCopy copy : PathCoverage.on(resumed, old.id())) {
        HeldPath.Reason reason =
            copy.isSaved() ? HeldPath.Reason.UNFINISHED : HeldPath.Reason.NOT_RESTORED;
        changes.addAll(transfer(resumed, copy.path(), old.id(), next, reason));
        if (HeldPaths.obstacle(resumed, copy.path(), old.id()).isEmpty()
            && !(copy.isAwaited() && lacksFiles(resumed, copy, next))) {
          changes.add(HeldPaths.end(copy.path(), next));
        }
      }
      changes.addAll(moveDirectories(resumed, old.id(), next));
    }
    return changes;
  }

  /**
   * Only a project's paths are surveyed. The engine refuses to mount another path if it is missing.
   */
  private static boolean lacksFiles(Snapshot state, PathCopy copy, NodeId node) {
    List<HostPathState> surveyed =
        copy.stacks().stream()
            .flatMap(stack -> new HostPaths(state.table(StoredKinds.HOST_PATHS), stack).all())
            .filter(path -> path.getUsesCount() > 0)
            .toList();
    if (surveyed.isEmpty()) {
      return false;
    }
    boolean hasAnyData =
        surveyed.stream()
            .anyMatch(path -> HostPaths.nodesWith(path, HostPathContent.PATH_DATA).contains(node));
    boolean lacksThisPath =
        surveyed.stream()
            .filter(path -> path.getPath().equals(copy.path()))
            .anyMatch(
                path -> HostPaths.nodesWith(path, HostPathContent.PATH_MISSING).contains(node));
    return !hasAnyData || lacksThisPath;
  }

  /** Holds a path's tasks, and gives them the path's new node. */
  static List<Change> begin(Snapshot state, VolumeRestore restore) {
    String path = restore.getName();
    NodeId from = new NodeId(restore.getSourceNodeId());
    NodeId to = new NodeId(restore.getNodeId());
    List<Change> changes = new ArrayList<>();
    changes.addAll(
        transfer(
            state,
            path,
            from,
            to,
            restore.hasBackup() ? HeldPath.Reason.UNFINISHED : HeldPath.Reason.NOT_RESTORED));
    if (!restore.hasBackup() && !isAwaited(state, restore)) {
      changes.add(HeldPaths.end(path, to));
    }
    if (!restore.hasBackup() && source(state, restore).filter(PathCopy::needed).isEmpty()) {
      changes.add(HeldPaths.end(path, from));
    }
    return changes;
  }

  /**
   * Stores a hold, which the path's services follow, and moves its project and its bound volumes.
   */
  static List<Change> transfer(
      Snapshot state, String path, NodeId from, NodeId to, HeldPath.Reason reason) {
    List<Change> changes = new ArrayList<>(List.of(HeldPaths.begin(path, from, to, reason)));
    if (from.equals(to)) {
      return changes;
    }
    // This also stops the tasks that still wait for the former node.
    changes.add(
        HeldPaths.leave(
            path,
            from,
            to,
            reason == HeldPath.Reason.UNFINISHED ? HeldPath.Reason.SUPERSEDED : reason));
    PathCoverage.on(state, from).stream()
        .filter(copy -> copy.path().equals(path) && PathCoverage.isInProjectDirectory(state, copy))
        .flatMap(copy -> copy.stacks().stream())
        .forEach(stack -> changes.addAll(moveDirectory(state, stack, from, to)));
    Predicate<String> moves =
        bound ->
            bound.equals(path)
                || (reason == HeldPath.Reason.UNFINISHED && bound.startsWith(path + "/"));
    for (NodeVolume volume : Volumes.on(state, from)) {
      if (volume.isLatest() && PathCoverage.boundPath(state, volume).filter(moves).isPresent()) {
        changes.addAll(VolumeChanges.moved(state, volume.name(), from, to));
        changes.add(new Change.Remove(StoredKinds.VOLUMES, volume.id()));
      }
    }
    return changes;
  }

  /** Releases the tasks of an installed path. {@code kept} is as for a volume. */
  static List<Change> installed(
      Snapshot state, VolumeRestore restore, List<String> kept, BackupOperation.Builder operation) {
    NodeId node = new NodeId(restore.getNodeId());
    if (kept.contains(NodeVolume.id(restore.getName(), node))) {
      BackupSteps.note(
          operation,
          "The data that node %s had in host path %s is now in %s, beside that path or, for a mount point, inside it."
              .formatted(state.nodeName(node), restore.getName(), restore.getKeepAs()));
    }
    return restore.hasBackup() ? List.of(HeldPaths.end(restore.getName(), node)) : List.of();
  }

  private static Optional<PathCopy> source(Snapshot state, VolumeRestore restore) {
    return PathCoverage.on(state, new NodeId(restore.getSourceNodeId())).stream()
        .filter(copy -> copy.path().equals(restore.getName()))
        .findFirst();
  }

  private static boolean isAwaited(Snapshot state, VolumeRestore restore) {
    return source(state, restore).filter(PathCopy::isAwaited).isPresent();
  }

  static String describeUnsaved(Snapshot state, VolumeRestore restore, Node node) {
    String older =
        BackupCatalog.lastGood(state, restore.getName()).isPresent()
            ? " Earlier backups have that path; see 'swarm backup ls %s'."
                .formatted(restore.getName())
            : "";
    return isAwaited(state, restore)
        ? "Host path %1$s has no backup, so its tasks wait. Put its files on node %2$s, or leave it empty, and run 'swarm volume resolve %1$s'."
                .formatted(restore.getName(), node.name())
            + older
        : "Host path %s is not backed up, so its tasks use what node %s has there."
            .formatted(restore.getName(), node.name());
  }

  static List<Change> moveDirectories(Snapshot state, NodeId from, NodeId to) {
    return state.table(StoredKinds.PROJECTS).keys().stream()
        .sorted()
        .flatMap(stack -> moveDirectory(state, stack, from, to).stream())
        .toList();
  }

  private static List<Change> moveDirectory(Snapshot state, String stack, NodeId from, NodeId to) {
    ProjectState.Builder project = ProjectControl.find(state, stack).toBuilder();
    if (!project.getDirectory().getNodeId().equals(from.value())) {
      return List.of();
    }
    project.getDirectoryBuilder().setNodeId(to.value()).addFormerNodeIds(from.value());
    return List.of(new Change.Put<>(StoredKinds.PROJECTS, new Project(Meta.NONE, project.build())));
  }
}
