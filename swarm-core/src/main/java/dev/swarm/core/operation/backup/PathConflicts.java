package dev.swarm.core.operation.backup;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.HeldPaths;
import dev.swarm.core.data.volume.PathHomes;
import dev.swarm.core.data.volume.RejectedBackups;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.HeldPath;
import dev.swarm.v1.HeldPath.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reports the host paths that were restored on another node while their former node may have newer
 * files, and lets the operator choose between the two.
 */
public final class PathConflicts {
  private PathConflicts() {}

  /** Returns the superseded paths whose nodes have returned. */
  public static Stream<HeldPath> open(Snapshot state) {
    return HeldPaths.all(state)
        .filter(held -> held.getReason() == Reason.SUPERSEDED)
        .filter(held -> state.nodes().find(node(held)).filter(Node::isReady).isPresent());
  }

  public static String describe(Snapshot state, HeldPath held) {
    return "host path %s may have newer data on node %s; its tasks use the files on node %s"
        .formatted(
            held.getPath(),
            NodeNames.distinct(state, node(held)),
            NodeNames.distinct(state, successor(held)));
  }

  public static String remedy(Snapshot state, HeldPath held) {
    return "compare the files, and run 'swarm volume resolve %s'; to return the tasks to the other files, add '--keep %s'"
        .formatted(held.getPath(), NodeNames.argument(state, node(held)));
  }

  /**
   * Handles {@code volume resolve}, for a volume or a host path.
   *
   * @param keep the node whose files the tasks use from now on; {@link NodeId#NONE} for their
   *     present one
   */
  public static Decision<String> resolve(String name, NodeId keep) {
    return ChoiceBackups.saving(
        name,
        switch (TaskData.named(name)) {
          case TaskData.HostPath(String path) -> resolvePath(HostPathMount.normalize(path), keep);
          case TaskData.Volume(String volume) -> VolumeControl.resolve(volume, keep);
        });
  }

  /** Whether the cluster state has anything that {@link #resolve} would change for a host path. */
  public static boolean isResolvable(Snapshot state, String name, NodeId keep) {
    String path = HostPathMount.normalize(name);
    return (keep.isNone() && !PathHomes.giveUp(state, path).isEmpty())
        || HeldPaths.all(state)
            .anyMatch(held -> held.getPath().equals(path) && !settle(state, held, keep).isEmpty());
  }

  private static Decision<String> resolvePath(String path, NodeId keep) {
    return (draft, context) -> {
      if (SwarmRecovery.isUnfinished(draft)
          || BackupCatalog.running(draft)
              .filter(one -> one.getWork().getRestoresCount() > 0)
              .isPresent()) {
        return Verdict.reject(
            Refuse.precondition("cannot resolve host path %s during a restore".formatted(path)));
      }

      List<Change> changes =
          HeldPaths.all(draft)
              .filter(held -> held.getPath().equals(path))
              .flatMap(held -> settle(draft, held, keep).stream())
              .toList();
      List<Change> givenUp = keep.isNone() ? PathHomes.giveUp(draft, path) : List.of();
      if (!givenUp.isEmpty()) {
        return Verdict.accept(
            Stream.concat(changes.stream(), givenUp.stream()).toList(),
            after ->
                "the tasks of host path %s start without the removed node's data".formatted(path));
      }
      if (changes.isEmpty()) {
        String where = keep.isNone() ? "without --keep" : "on that node";
        return Verdict.reject(
            Refuse.missing(
                "host path %s has nothing to resolve %s; see 'swarm health'"
                    .formatted(path, where)));
      }
      Optional<Change> rejection =
          HeldPaths.on(draft, keep)
              .filter(held -> held.getPath().equals(path) && !successor(held).isNone())
              .findFirst()
              .flatMap(kept -> RejectedBackups.afterKeepingPath(draft, kept));
      return Verdict.accept(
          Stream.concat(changes.stream(), rejection.stream()).toList(),
          after -> describeResolution(draft, path, keep));
    };
  }

  private static String describeResolution(Snapshot state, String path, NodeId keep) {
    String result = "tasks use the files that are now in host path " + path;
    if (keep.isNone()) {
      return result + ", if their constraints allow its node";
    }
    return result + " on node " + state.nodeName(keep) + ", if their constraints allow that node";
  }

  private static List<Change> settle(Snapshot state, HeldPath held, NodeId keep) {
    String path = held.getPath();
    List<Change> changes = new ArrayList<>();
    if (node(held).equals(keep)) {
      if (!successor(held).isNone()) {
        changes.addAll(
            PathRestores.transfer(state, path, successor(held), keep, Reason.UNFINISHED));
        changes.add(HeldPaths.leave(path, successor(held), keep, Reason.LEFT_BEHIND));
      }
      changes.add(HeldPaths.end(path, keep));
    } else if (held.getReason() == Reason.NOT_RESTORED
        && keep.isNone()
        && successor(held).isNone()) {
      changes.add(HeldPaths.end(path, node(held)));
    } else if (open(state).anyMatch(held::equals)
        && (keep.isNone() || successor(held).equals(keep))) {
      changes.add(HeldPaths.leave(path, node(held), successor(held), Reason.LEFT_BEHIND));
    }
    return changes;
  }

  private static NodeId node(HeldPath held) {
    return new NodeId(held.getNodeId());
  }

  private static NodeId successor(HeldPath held) {
    return new NodeId(held.getSuccessorNodeId());
  }
}
