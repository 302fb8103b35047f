package dev.swarm.core.operation.backup;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.PathCheck;
import dev.swarm.v1.PathCheck.Result;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.VolumeBackup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Asks the nodes whether the host paths without a label may be saved, and stores their answers. The
 * size limits are added to a path's largest snapshot. A slowly growing database thus stays in the
 * backups, but no single run uploads a media library.
 */
public final class PathChecks {
  static final long BYTES_MAX = 10L << 30;
  static final long FILES_MAX = 500_000;

  /** Keeps the plan within a Raft entry. */
  private static final int CHECKS_MAX = 1000;

  private PathChecks() {}

  /** Returns the checks that precede a backup. */
  public static Map<NodeId, List<PathCheck>> requests(Snapshot state) {
    Map<String, List<VolumeBackup>> snapshots = BackupHistory.snapshots(state);
    return PathCoverage.toCheck(state).stream()
        .limit(CHECKS_MAX)
        .collect(
            Collectors.groupingBy(
                PathCopy::node,
                TreeMap::new,
                Collectors.mapping(
                    copy -> request(copy, snapshots.getOrDefault(copy.path(), List.of())),
                    Collectors.toList())));
  }

  private static PathCheck request(PathCopy copy, List<VolumeBackup> saved) {
    return check(copy)
        .setBytesMax(largest(saved, ResticSnapshot::getSizeBytes) + BYTES_MAX)
        .setFilesMax(largest(saved, ResticSnapshot::getFiles) + FILES_MAX)
        .build();
  }

  private static long largest(List<VolumeBackup> saved, ToLongFunction<ResticSnapshot> size) {
    return saved.stream().map(VolumeBackup::getSnapshot).mapToLong(size).max().orElse(0);
  }

  private static PathCheck.Builder check(PathCopy copy) {
    return PathCheck.newBuilder().setPath(copy.path()).setNodeId(copy.node().value());
  }

  /** Whether a backup must {@link #record} checks before it saves. */
  public static boolean areDue(Snapshot state) {
    return !PathCoverage.toCheck(state).isEmpty()
        || BackupCatalog.plan(state).getPathChecksCount() > 0;
  }

  /** Stores the nodes' answers, which are not trusted. */
  public static Decision<Snapshot> record(BackupSteps steps, Map<NodeId, List<PathCheck>> answers) {
    return steps.step((draft, context, operation) -> {
      BackupPlan.Builder plan = BackupCatalog.plan(draft).toBuilder().clearPathChecks();
      PathCoverage.toCheck(draft).stream()
          .limit(CHECKS_MAX)
          .map(copy -> check(copy).setResult(result(draft, copy, answers)))
          .forEach(plan::addPathChecks);
      return List.of(BackupCatalog.put(plan));
    });
  }

  /**
   * Returns the node's answer for a path. Without an answer, the stored result remains unless it
   * was {@code FITS}, so a path that needs the operator's decision still needs it.
   */
  private static Result result(
      Snapshot state, PathCopy copy, Map<NodeId, List<PathCheck>> answers) {
    for (PathCheck answer : answers.getOrDefault(copy.node(), List.of())) {
      Result result = answer.getResult();
      if (answer.getPath().equals(copy.path())
          && result != Result.UNRECOGNIZED
          && result != Result.UNCHECKED) {
        return result;
      }
    }
    return stored(state, copy).filter(earlier -> earlier != Result.FITS).orElse(Result.UNCHECKED);
  }

  private static Optional<Result> stored(Snapshot state, PathCopy copy) {
    return stored(state, copy.path(), copy.node().value());
  }

  private static Optional<Result> stored(Snapshot state, String path, String nodeId) {
    return BackupCatalog.plan(state).getPathChecksList().stream()
        .filter(check -> check.getPath().equals(path) && check.getNodeId().equals(nodeId))
        .map(PathCheck::getResult)
        .findFirst();
  }

  /**
   * Returns an error for a path without a label that its node could not measure. It is not saved,
   * because it may be of any size.
   */
  static Optional<String> obstacle(Snapshot state, VolumeBackup wanted) {
    return stored(state, wanted.getName(), wanted.getNodeId())
        .filter(result -> result == Result.UNCHECKED && wanted.getByDefault())
        .map(result -> "the node could not measure it");
  }

  static Optional<PathOmission> omission(Snapshot state, PathCopy copy) {
    Optional<Result> result = stored(state, copy);
    if (result.isEmpty() && BackupCatalog.plan(state).getPathChecksCount() == CHECKS_MAX) {
      return Optional.of(PathOmission.TOO_MANY);
    }
    return switch (result.orElse(Result.UNCHECKED)) {
      case UNCHECKED, FITS, UNRECOGNIZED -> Optional.empty();
      case TOO_LARGE -> Optional.of(PathOmission.TOO_LARGE);
      case SHARED -> Optional.of(PathOmission.SHARED);
      case SYSTEM -> Optional.of(PathOmission.DAEMON);
      case ENCLOSING -> Optional.of(PathOmission.ENCLOSING);
      case INVISIBLE -> Optional.of(PathOmission.INVISIBLE);
    };
  }
}
