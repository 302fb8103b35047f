package dev.swarm.core.control.cluster;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.UpdateClusterRequest;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the data format version ({@link FeatureLevel}) that managers write: the highest that all
 * of them support, unless the operator caps it. It is never lowered, because written data cannot be
 * converted back.
 *
 * <p>A swarm below {@link FeatureLevel#MINIMUM} first rises to exactly that level. That needs only
 * a majority of the voters, and overrides a cap.
 */
public final class FeatureLevels {
  private FeatureLevels() {}

  public static boolean isBelowMinimum(Snapshot snapshot) {
    return snapshot.featureLevel() < FeatureLevel.MINIMUM;
  }

  /** Returns the error for a change to a swarm that is below the minimum level. */
  public static Rejection belowMinimum(Snapshot snapshot) {
    return new Rejection(
        Rejection.Kind.UNAVAILABLE,
        ("cannot change the swarm: it has feature level %d, and the leader's Swarm version needs"
                + " level %d, which too few managers support; upgrade all managers at once, or"
                + " reinstall the leader's previous version and upgrade release by release")
            .formatted(snapshot.featureLevel(), FeatureLevel.MINIMUM));
  }

  /**
   * Returns the decision that a leader may run in place of {@code decision}. Below the minimum
   * level, older managers would drop what they do not know, so only a raise is allowed.
   */
  public static <R> Decision<R> guard(Snapshot snapshot, Decision<R> decision) {
    return isBelowMinimum(snapshot) && !(decision instanceof Raise)
        ? (_, _) -> Verdict.reject(belowMinimum(snapshot))
        : decision;
  }

  /**
   * Whether a leader below the minimum level may hand its leadership to this voter. A demoted
   * manager would hand it back.
   */
  public static boolean mayYieldTo(Snapshot snapshot, NodeId voter, int known) {
    return known < FeatureLevel.MINIMUM
        && snapshot
            .nodes()
            .find(voter)
            .filter(node -> node.spec().getDesiredRole() == NodeRole.MANAGER)
            .isPresent();
  }

  /**
   * Returns the level to which the swarm can rise in one step, or else its current level.
   *
   * @param known the newest level that each voting manager supports; 0 if it has not answered
   */
  public static int highest(Snapshot snapshot, Collection<Integer> known) {
    if (isBelowMinimum(snapshot)) {
      long supporters = known.stream().filter(level -> level >= FeatureLevel.MINIMUM).count();
      return supporters > known.size() / 2 ? FeatureLevel.MINIMUM : snapshot.featureLevel();
    }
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
   * Raises the cluster's data format version to {@link #highest}, and replies with the result.
   *
   * @param known the version that each voting manager supports
   */
  public static Decision<Integer> raise(Collection<Integer> known) {
    return new Raise(List.copyOf(known));
  }

  private record Raise(List<Integer> known) implements Decision<Integer> {
    @Override
    public Verdict<Integer> decide(Snapshot draft, Context context) {
      int level = highest(draft, known);
      if (draft.cluster().isEmpty() || level == draft.featureLevel()) {
        return Verdict.accept(List.of(), Snapshot::featureLevel);
      }
      Cluster cluster = draft.cluster().get();
      var raised = cluster.object().toBuilder().setFeatureLevel(level);
      if (limit(draft) < level) {
        raised.setFeatureLevelMax(level);
      }
      return Verdict.accept(
          List.of(new Change.PutCluster(cluster.withObject(raised.build()))),
          Snapshot::featureLevel);
    }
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
   * use, or than the minimum.
   */
  static Optional<Rejection> refusalOfLimit(Cluster cluster, UpdateClusterRequest request) {
    int max = request.getFeatureLevelMax();
    if (max == 0) {
      return Optional.empty();
    }
    if (max < FeatureLevel.MINIMUM) {
      return Optional.of(
          Refuse.precondition(
              ("cannot pin feature level %d: this Swarm version needs at least level %d, and the"
                      + " level cannot be lowered; pin level %d or higher")
                  .formatted(max, FeatureLevel.MINIMUM, cluster.featureLevel())));
    }
    return max >= cluster.featureLevel()
        ? Optional.empty()
        : Optional.of(
            Refuse.precondition(
                "the feature level is already %d and cannot be lowered: older Swarm versions could not read"
                        .formatted(cluster.featureLevel())
                    + " the stored data"));
  }
}
