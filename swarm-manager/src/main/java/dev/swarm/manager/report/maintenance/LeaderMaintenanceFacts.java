package dev.swarm.manager.report.maintenance;

import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.maintenance.MaintenanceFacts;
import dev.swarm.manager.dispatcher.HeardBeats;
import dev.swarm.manager.report.health.Checkup;
import dev.swarm.v1.CheckManagerRequest;
import dev.swarm.v1.ManagerCheckupGrpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gathers the facts for one maintenance decision on the leader. Methods block. */
public final class LeaderMaintenanceFacts implements MaintenanceFacts {
  private static final int ASK_SECONDS_MAX = 3;

  private final ReplicatedLog log;
  private final Function<Peer, ManagedChannel> dial;
  private final Checkup checkup;
  private final HeardBeats heartbeats;
  private @Nullable HealthFacts health;

  /** Creates the facts. {@code dial} opens a channel to a manager, which this class shuts down. */
  public LeaderMaintenanceFacts(
      ReplicatedLog log,
      Function<Peer, ManagedChannel> dial,
      Checkup checkup,
      HeardBeats heartbeatCounts) {
    this.log = log;
    this.dial = dial;
    this.checkup = checkup;
    this.heartbeats = heartbeatCounts;
  }

  @Override
  public NodeId leader() {
    return new NodeId(log.leadership().leaderId());
  }

  @Override
  public HealthFacts health() {
    if (health == null) {
      health = checkup.check().toCompletableFuture().join().facts();
    }
    return health;
  }

  @Override
  public Optional<Duration> heartbeatAge(NodeId node) {
    return heartbeats.silence(node);
  }

  @Override
  public long appliedIndex(NodeId manager) {
    return log.peers().stream()
        .filter(peer -> peer.id().equals(manager.value()))
        .mapToLong(this::askAppliedIndex)
        .findFirst()
        .orElse(0);
  }

  private long askAppliedIndex(Peer peer) {
    ManagedChannel channel = dial.apply(peer);
    try {
      return ManagerCheckupGrpc.newBlockingStub(channel)
          .withDeadlineAfter(ASK_SECONDS_MAX, TimeUnit.SECONDS)
          .checkManager(CheckManagerRequest.getDefaultInstance())
          .getAppliedIndex();
    } catch (StatusRuntimeException e) {
      return 0;
    } finally {
      channel.shutdownNow();
    }
  }
}
