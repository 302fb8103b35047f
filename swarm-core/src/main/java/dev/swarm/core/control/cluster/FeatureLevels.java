package dev.swarm.core.control.cluster;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Rejection;
import dev.swarm.core.plan.Verdict;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.UpdateClusterRequest;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the data format version ({@link FeatureLevel}) that managers write: the highest that all
 * of them support, unless the operator caps it. It is never lowered, because written data cannot be
 * converted back.
 */
public final class FeatureLevels {
  private FeatureLevels() {}

  /**
   * Returns the newest Raft data format version that all managers support and the operator allows,
   * but at least the current one.
   *
   * @param known the newest version that each voting manager supports
   */
  public static int highest(Snapshot snapshot, Collection<Integer> known) {
    int all = known.stream().mapToInt(Integer::intValue).min().orElse(0);
    return Math.max(snapshot.featureLevel(), Math.min(all, limit(snapshot)));
  }

  /**
   * Whether the leader, which supports Raft data formats up to version {@code known}, could upgrade
   * the cluster's format if the other managers support it too.
   */
  public static boolean couldRise(Snapshot snapshot, int known) {
    return snapshot.cluster().isPresent()
        && highest(snapshot, List.of(known)) > snapshot.featureLevel();
  }

  private static int limit(Snapshot snapshot) {
    int max = snapshot.cluster().map(found -> found.object().getFeatureLevelMax()).orElse(0);
    return max == 0 ? Integer.MAX_VALUE : max;
  }

  /**
   * Raises the cluster's data format version as far as possible, and replies with the result.
   *
   * @param known the version that each voting manager supports
   */
  public static Decision<Integer> raise(Collection<Integer> known) {
    List<Integer> all = List.copyOf(known);
    return (draft, context) -> {
      int level = highest(draft, all);
      if (draft.cluster().isEmpty() || level == draft.featureLevel()) {
        return Verdict.accept(List.of(), Snapshot::featureLevel);
      }
      Cluster cluster = draft.cluster().get();
      Cluster raised =
          cluster.withObject(cluster.object().toBuilder().setFeatureLevel(level).build());
      return Verdict.accept(List.of(new Change.PutCluster(raised)), Snapshot::featureLevel);
    };
  }

  /** Rejects a new manager whose data format version, {@code known}, is below the cluster's. */
  public static Optional<Rejection> refusalOfManager(Snapshot snapshot, int known) {
    return FeatureLevel.said(known) >= snapshot.featureLevel()
        ? Optional.empty()
        : Optional.of(
            Refuse.precondition(
                "this swarm stores its data at feature level %d, but the node's Swarm version"
                        .formatted(snapshot.featureLevel())
                    + " supports only levels up to %d: upgrade the node first"
                        .formatted(FeatureLevel.said(known))));
  }

  /**
   * Rejects a cluster update that limits the Raft data format to an older version than the one in
   * use.
   */
  static Optional<Rejection> refusalOfLimit(Cluster cluster, UpdateClusterRequest request) {
    int max = request.getFeatureLevelMax();
    return !request.hasFeatureLevelMax() || max == 0 || max >= cluster.featureLevel()
        ? Optional.empty()
        : Optional.of(
            Refuse.precondition(
                "the feature level is already %d and cannot be lowered: older Swarm versions could not read"
                        .formatted(cluster.featureLevel())
                    + " the stored data"));
  }
}
