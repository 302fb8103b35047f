package dev.swarm.core.report.health;

import dev.swarm.core.data.volume.StrayReader;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.RemedyAction;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports the volumes that need the operator. Several copies with the same kind of problem give one
 * message for their volume.
 */
final class VolumeHealthRules {
  private VolumeHealthRules() {}

  static void check(List<MissingData> missing, Snapshot state, ProblemList problems) {
    missing.stream()
        .collect(Collectors.groupingBy(MissingData::volume, TreeMap::new, Collectors.toList()))
        .values()
        .forEach(copies -> check(copies.getFirst(), copies.size() - 1, state, problems));
  }

  private static void check(MissingData copy, int others, Snapshot state, ProblemList problems) {
    boolean known = !copy.dataLeftOn().isEmpty();
    String restore = BackupHealthRules.restoreRemedy(state, Stream.of(copy.volume()));
    Finding finding =
        problems.add(
            ProblemKind.VOLUME_DATA_MISSING,
            copy.volume(),
            "volume %s: a task of %s started on node %s %s%s%s"
                .formatted(
                    copy.volume(),
                    String.join(" or ", copy.services()),
                    copy.node(),
                    copy.outdated() ? "on an older copy of the data" : "without its earlier data",
                    known ? ", and its latest data was left on node " + copy.dataLeftOn() : "",
                    others == 0
                        ? ""
                        : " (likewise on %d more; see 'swarm volume ls')".formatted(others)),
            "; ",
            restore
                + "to accept that, run 'swarm volume resolve %s'%s"
                    .formatted(
                        copy.volume(),
                        copy.recoverable()
                            ? "; to return to that data, add '--keep %s'"
                                .formatted(copy.dataLeftOn())
                            : ""));
    if (!restore.isEmpty()) {
      finding.offer(RemedyAction.Kind.RESTORE_VOLUME, copy.volume());
    }
    finding.offer(RemedyAction.Kind.RESOLVE_VOLUME, copy.volume());
  }

  static void checkConflicts(Snapshot state, ProblemList problems) {
    VolumeConflict.open(state).stream()
        .collect(Collectors.groupingBy(VolumeConflict::volume, TreeMap::new, Collectors.toList()))
        .forEach((name, conflicts) ->
            problems
                .add(
                    ProblemKind.VOLUME_CONFLICT,
                    name,
                    "volume %s has conflicting copies on %s; %s"
                        .formatted(
                            name,
                            conflicts.stream()
                                .flatMap(VolumeConflict::copies)
                                .distinct()
                                .map(copy -> describe(state, copy, problems))
                                .collect(Collectors.joining(" and ")),
                            conflicts.getFirst().isUndecided()
                                ? "its tasks wait"
                                : "its tasks use the first"),
                    "choose one with 'swarm volume resolve --keep NODE %s'".formatted(name))
                .offer(RemedyAction.Kind.RESOLVE_VOLUME, name));
  }

  private static String describe(Snapshot state, NodeVolume copy, ProblemList problems) {
    Node node = state.nodes().get(copy.node());
    String written;
    if (Volumes.isBeingWritten(state, copy)) {
      written = "being written now";
    } else if (copy.mark().getLastWrite() != 0) {
      written = "last written " + Instant.ofEpochSecond(copy.mark().getLastWrite());
    } else if (node != null && node.isDown()) {
      written = "Down since " + Instant.ofEpochSecond(node.status().since().getEpochSecond());
    } else {
      written = "last write unknown";
    }
    return "node %s (%s)"
        .formatted(problems.nameOf(copy.node(), state.nodeName(copy.node())), written);
  }

  /**
   * Reports the volumes that a drain has failed to move, whose tasks therefore stay on the drained
   * node.
   */
  static void checkDrains(Snapshot state, ProblemList problems) {
    if (state.table(StoredKinds.VOLUME_OPERATIONS).isEmpty()) {
      return;
    }
    problems.findings().stream()
        .filter(finding -> finding.kind() == ProblemKind.TASKS_PENDING)
        .forEach(waiting -> linkFailedDrains(waiting, state));
    VolumeRule rule = new VolumeRule(state);
    Set<String> reported = new HashSet<>();
    for (NodeVolume copy : Volumes.all(state)) {
      Node node = state.nodes().get(copy.node());
      if (node != null
          && copy.state() != NodeVolume.State.LEFT_BEHIND
          && Volumes.isMounted(state, copy)
          && rule.drainMoves(node, copy.name())) {
        Volumes.operations(state, copy.name(), node.id())
            .filter(VolumeOperation::isUnsuccessful)
            .findFirst()
            .filter(move -> reported.add(copy.name()))
            .map(move ->
                problems.add(
                    ProblemKind.VOLUME_MOVE_FAILED,
                    copy.name(),
                    "volume %s and its tasks stay on drained node %s, because the move failed (%s)"
                        .formatted(copy.name(), node.name(), move.message()),
                    "to try again, run 'swarm node drain --move-volumes %1$s'; to stop the tasks instead, run 'swarm node drain --stop-pinned %1$s'"
                        .formatted(NodeNames.argument(state, node.id()))))
            .ifPresent(finding -> offerRetry(finding, node.id()));
      }
    }
  }

  /**
   * If a service's tasks are pending and its volume has failed to leave a drained node, adds that
   * node to the finding, and offers to retry the drain.
   */
  private static void linkFailedDrains(Finding waiting, Snapshot state) {
    state.table(StoredKinds.VOLUME_OPERATIONS).stream()
        .filter(move -> move.isUnsuccessful() && !move.isExport())
        .filter(move -> state.nodes().find(move.source()).filter(Node::isDrained).isPresent())
        .filter(move -> move.volumes().stream().anyMatch(name -> uses(state, waiting.name(), name)))
        .map(VolumeOperation::source)
        .distinct()
        .forEach(node -> offerRetry(waiting, node));
  }

  private static boolean uses(Snapshot state, String service, String volume) {
    return Volumes.users(state, volume).stream()
        .anyMatch(user -> user.service().name().equals(service));
  }

  private static void offerRetry(Finding finding, NodeId drained) {
    finding.concernsNode(drained);
    finding.offer(RemedyAction.Kind.RETRY_DRAIN, drained.value());
  }

  static void checkReaders(Snapshot state, ProblemList problems) {
    for (StrayReader reader : StrayReader.of(state)) {
      String name = reader.service().name();
      problems
          .add(
              ProblemKind.VOLUME_READER_MISPLACED,
              name,
              "service %s reads another copy of volume %s than the one with the data, on node %s"
                  .formatted(name, reader.data().name(), state.nodeName(reader.data().node())),
              "to move its tasks to the data, run 'swarm service restart %s'".formatted(name))
          .offer(RemedyAction.Kind.RESTART_SERVICE, reader.service().id().value());
    }
  }
}
