package dev.swarm.manager.raft.members;

import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.core.base.io.ReplicatedLog.NotLeaderException;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.codec.EntryCodec;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Confirms that a node is no longer a Raft voter, so that the node can delete its log without
 * losing committed entries. The leader reads the voter list, then commits a no-op entry in the same
 * term. The commit proves that the list was current and committed.
 */
final class RaftVoterRemovalVerifier {
  /** A no-op entry: its sequence number 0 is never valid, so all managers skip it. */
  static final byte[] NO_OP_ENTRY =
      EntryCodec.encode(FeatureLevel.FIRST, 0, Instant.EPOCH, List.of());

  private final ReplicatedLog log;

  RaftVoterRemovalVerifier(ReplicatedLog log) {
    this.log = log;
  }

  /**
   * Checks whether {@code node} is definitely not a voter.
   *
   * @return fails if that cannot be determined now; the caller should retry
   */
  CompletionStage<Boolean> confirm(NodeId node) {
    Leadership before = log.leadership();
    if (votes(node)) {
      return CompletableFuture.completedFuture(false);
    }
    return log.propose(NO_OP_ENTRY)
        .thenApply(committed -> {
          Leadership now = log.leadership();
          if (!now.equals(before)) {
            throw new CompletionException(new NotLeaderException(now.leaderId()));
          }
          return !votes(node);
        });
  }

  private boolean votes(NodeId node) {
    return log.peers().stream().anyMatch(peer -> peer.id().equals(node.value()));
  }
}
