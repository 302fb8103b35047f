package dev.swarm.core.data.volume;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.VolumeMark;
import java.util.Collection;
import java.util.Optional;

/**
 * Finds the reasons why a volume cannot move that lie in the nodes or the copies. The placement
 * rules of the volume's tasks are checked by {@code VolumeGroup}.
 */
public final class MoveObstacles {
  private MoveObstacles() {}

  /** Returns why the node can neither send nor receive a volume. */
  public static Optional<String> ofNode(Snapshot snapshot, NodeId id) {
    Optional<String> obstacle = ofRunningTransfer(snapshot, id);
    if (obstacle.isPresent() || snapshot.nodes().find(id).orElseThrow().runsSupportedDaemon()) {
      return obstacle;
    }
    return Optional.of(olderDaemon(snapshot.nodeName(id)));
  }

  /**
   * Whether a move failed because the node's daemon was missing or too old, and the node now has a
   * suitable one.
   */
  public static boolean isLifted(Snapshot snapshot, NodeId id, String failure) {
    String name = snapshot.nodeName(id);
    return ofNode(snapshot, id).isEmpty()
        && (failure.equals(olderDaemon(name)) || failure.equals(noDaemon(name)));
  }

  private static String olderDaemon(String node) {
    return "the daemon of node %s is too old to transfer volumes; upgrade it".formatted(node);
  }

  private static String noDaemon(String node) {
    return "node %s runs Docker Engine without the Swarm daemon, so it cannot transfer volumes"
        .formatted(node);
  }

  /**
   * Returns why a transfer from or to the node must end. An older daemon is no reason: after an
   * upgrade, the node's description stays outdated until the node registers. If the daemon is still
   * too old then, the leader's request to it fails.
   */
  public static Optional<String> ofRunningTransfer(Snapshot snapshot, NodeId id) {
    Node node = snapshot.nodes().get(id);
    String name = snapshot.nodeName(id);
    if (node == null || node.isDown()) {
      return Optional.of("node %s %s".formatted(name, node == null ? "was removed" : "is Down"));
    }
    if (!node.runsDaemon()) {
      return Optional.of(noDaemon(name));
    }
    return Optional.empty();
  }

  /** Returns why the copy cannot move to any node. */
  public static Optional<String> ofVolume(Snapshot snapshot, String name, NodeId source) {
    NodeVolume copy = Volumes.find(snapshot, name, source).orElse(NodeVolume.of(name, source));
    if (Volumes.isShared(snapshot, name, source)) {
      return Optional.of("volume %s is shared, so its data is not on the node".formatted(name));
    }
    // Options in a mount do not prove that the volume has them, because the engine ignores them for
    // an existing volume. A copy with a data ID has none, because nodes mark only volumes without
    // options.
    if (copy.mark().getDataId() == 0
        && Volumes.users(snapshot, name).stream()
            .anyMatch(
                user -> user.mount().getVolumeOptions().getDriverConfig().getOptionsCount() > 0)) {
      return Optional.of(
          "volume %s has driver options, so its node cannot transfer it".formatted(name));
    }
    Optional<String> unfit = CopyUse.MOVE.obstacle(snapshot, name, source);
    if (unfit.isPresent()) {
      return unfit;
    }
    if (Volumes.writers(snapshot, NodeVolume.of(name, source)).stream()
        .anyMatch(writer -> !writer.source().equals(name))) {
      return Optional.of("the name of volume %s depends on its node".formatted(name));
    }
    return Volumes.services(snapshot, copy).stream()
        .filter(service -> service.mode().isGlobal())
        .findFirst()
        .map(service ->
            "volume %s belongs to global service %s, which has a copy on each node"
                .formatted(name, service.name()));
  }

  /** Returns why the destination cannot take the source's copies of the volumes. */
  public static Optional<String> ofDestination(
      Snapshot snapshot, Collection<String> volumes, NodeId source, NodeId destination) {
    if (destination.equals(source)) {
      return Optional.of("the volume is already on that node");
    }
    Optional<String> nodeProblem = ofNode(snapshot, destination);
    if (nodeProblem.isPresent()) {
      return nodeProblem;
    }
    Node node = snapshot.nodes().find(destination).orElseThrow();
    if (!node.isActive()) {
      return Optional.of("the availability of node %s is not active".formatted(node.name()));
    }
    if (volumes.stream().anyMatch(AnonymousVolumePolicy::isGeneratedName)
        && !AnonymousVolumeRule.isSupportedBy(node)) {
      return Optional.of(
          "the daemon of node %s is too old to keep an anonymous volume; upgrade it"
              .formatted(node.name()));
    }
    for (String name : volumes) {
      // An incomplete copy is no obstacle here, because the failed move may have left no files. The
      // destination checks that itself.
      Optional<NodeVolume> other =
          Volumes.find(snapshot, name, destination)
              .filter(copy -> copy.state() != NodeVolume.State.INCOMPLETE)
              .filter(volume -> overwritten(snapshot, name, source, destination).isEmpty());
      if (other.isPresent()) {
        boolean unique = UniqueWrites.mayBeIn(snapshot, other.get());
        return Optional.of(
            "node %1$s has another copy of volume %2$s%4$s; if you do not need that copy, first run 'swarm volume rm --node %3$s %5$s%2$s'"
                .formatted(
                    node.name(),
                    name,
                    NodeNames.argument(snapshot, destination),
                    unique ? ", which may have writes of its own" : "",
                    unique ? "--force " : ""));
      }
    }
    return Optional.empty();
  }

  /** Returns the mark of the destination's old copy, if a move may reuse and overwrite it. */
  public static Optional<VolumeMark> overwritten(
      Snapshot snapshot, String name, NodeId source, NodeId destination) {
    return Volumes.find(snapshot, name, source)
        .flatMap(current ->
            Volumes.find(snapshot, name, destination)
                .filter(old -> VolumeMarks.mayOverwrite(current, old)))
        .filter(old -> !UniqueWrites.mayBeIn(snapshot, old))
        .map(NodeVolume::mark);
  }
}
