package dev.swarm.core.control;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes the client requests that change nothing. They get no Raft entry, and so no new version
 * or event, which would make a reconciler repeat them without end. Docker's clients are the
 * exception: they take a higher version as the proof of an update.
 */
public final class UnchangedWrites {
  private UnchangedWrites() {}

  /** Returns a handler that commits nothing if {@code request} only stores objects as they are. */
  public static <R> Decision<R> skip(Decision<R> request) {
    return (draft, context) -> {
      Verdict<R> verdict = request.decide(draft, context);
      return verdict instanceof Verdict.Accepted<R> accepted
              && accepted.changes().stream().allMatch(change -> isStored(change, draft))
          ? Verdict.accept(List.of(), accepted.reply())
          : verdict;
    };
  }

  /**
   * Whether submitting a service's spec again leaves its update status alone. As in Docker, it
   * resumes a paused update, and clears the status of a rollback, which clients would take for the
   * failure of their request. It never affects canaries.
   */
  public static boolean keepsUpdateStatus(Service service) {
    return service.stable().isPresent()
        || service
            .updateStatus()
            .map(status ->
                status.getState() == UpdateState.UPDATING
                    || status.getState() == UpdateState.COMPLETED)
            .orElse(true);
  }

  /** An unchanged service yields no change, and networks and tasks have no update request. */
  private static boolean isStored(Change change, Snapshot state) {
    return (change instanceof Change.PutNode(Node node)
            && node.equals(state.nodes().get(node.id())))
        || (change instanceof Change.PutCluster(Cluster cluster)
            && state.cluster().equals(Optional.of(cluster)))
        || (change instanceof Change.PutSecret(Secret secret)
            && secret.equals(state.secrets().get(secret.id())))
        || (change instanceof Change.PutConfig(Config config)
            && config.equals(state.configs().get(config.id())));
  }
}
