package dev.swarm.manager.members;

import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.port.ReplicatedLog.Peer;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.loop.FeatureContext;
import dev.swarm.v1.ManagerCheckupGrpc;
import dev.swarm.v1.TellFeatureLevelRequest;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Keeps the Raft voters and the feature level up to date. Stops with the manager's event loops. */
public final class MembershipFeature {
  private static final int ASK_SECONDS_MAX = 5;

  private final Function<Peer, ManagedChannel> dial;
  private final Executor blocking;
  private final RoleKeeper roles;

  /** {@code beforeRemoval} fails while a demoted manager must remain a voter. */
  public MembershipFeature(
      FeatureContext context,
      Function<Peer, ManagedChannel> dial,
      Optional<Path> levelFile,
      Runnable managersChanged,
      Function<NodeId, CompletionStage<?>> beforeRemoval) {
    this.dial = dial;
    blocking = context.blocking();
    ControlLoop control = context.control();
    EventLoop events = context.memberEvents();
    String self = context.self().value();
    roles = new RoleKeeper(context.log(), control, events, self, managersChanged, beforeRemoval);
    control.listen(roles);
    control.listen(
        new LevelKeeper(
            context.log(), control, events, self, FeatureLevel.known(), this::featureLevelOf));
    levelFile.ifPresent(file -> control.listen(new LevelFile(file, events)));
  }

  public RoleKeeper roles() {
    return roles;
  }

  /** Asks another manager for the newest Raft log data format version that it can read. */
  private CompletionStage<Integer> featureLevelOf(Peer peer) {
    try {
      return CompletableFuture.supplyAsync(() -> askFeatureLevel(peer), blocking);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private int askFeatureLevel(Peer peer) {
    ManagedChannel channel = dial.apply(peer);
    try {
      return ManagerCheckupGrpc.newBlockingStub(channel)
          .withDeadlineAfter(ASK_SECONDS_MAX, TimeUnit.SECONDS)
          .tellFeatureLevel(TellFeatureLevelRequest.getDefaultInstance())
          .getKnown();
    } finally {
      channel.shutdownNow();
    }
  }
}
