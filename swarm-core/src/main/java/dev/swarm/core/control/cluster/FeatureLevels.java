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
 * Decides at which {@link FeatureLevel} the managers write: the highest that all of them know,
 * unless the cluster's operator holds it lower. It is never lowered, for what is written cannot be
 * taken back.
 */
public final class FeatureLevels {
  private FeatureLevels() {}

  /**
   * The level that the cluster could have now.
   *
   * @param known what each manager that votes knows
   */
  public static int highest(Snapshot snapshot, Collection<Integer> known) {
    int all = known.stream().mapToInt(Integer::intValue).min().orElse(0);
    return Math.max(snapshot.featureLevel(), Math.min(all, limit(snapshot)));
  }

  /** Whether a leader that knows {@code known} should ask the others what they know. */
  public static boolean couldRise(Snapshot snapshot, int known) {
    return snapshot.cluster().isPresent()
        && highest(snapshot, List.of(known)) > snapshot.featureLevel();
  }

  private static int limit(Snapshot snapshot) {
    int max = snapshot.cluster().map(found -> found.object().getFeatureLevelMax()).orElse(0);
    return max == 0 ? Integer.MAX_VALUE : max;
  }

  /**
   * Raises the cluster's level as far as it can be; says to which it comes.
   *
   * @param known what each manager that votes knows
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

  /** Why a node whose program knows {@code known} cannot be a manager, if it cannot. */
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

  /** What speaks against the limit that an operator asks for. */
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
