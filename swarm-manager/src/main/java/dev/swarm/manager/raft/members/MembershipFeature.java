package dev.swarm.manager.raft.members;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.NodeId;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.loop.FeatureContext;
import dev.swarm.v1.GetContinuityRequest;
import dev.swarm.v1.GetContinuityResponse;
import dev.swarm.v1.ManagerCheckupGrpc;
import dev.swarm.v1.ManagerCheckupGrpc.ManagerCheckupBlockingStub;
import dev.swarm.v1.TellFeatureLevelRequest;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Keeps the Raft voters, the feature level and the fencing tokens up to date. Stops with the
 * manager's event loops.
 */
public final class MembershipFeature {
  private static final Duration LEVEL_TIMEOUT = Duration.ofSeconds(5);

  /** An unreachable manager delays the swarm's first leader by this much. */
  private static final Duration CONTINUITY_TIMEOUT = Duration.ofSeconds(2);

  private final Function<Peer, ManagedChannel> dial;
  private final Executor blocking;
  private final RoleKeeper roles;
  private final ColdStartDetector coldStart;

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
    coldStart =
        new ColdStartDetector(
            context.log(), control, events, context.clock(), self, this::continuityOf);
    control.listen(coldStart);
    levelFile.ifPresent(file -> control.listen(new LevelFile(file, events)));
  }

  public RoleKeeper roles() {
    return roles;
  }

  public ColdStartDetector coldStart() {
    return coldStart;
  }

  /** Asks another manager for the newest Raft log data format version that it can read. */
  private CompletionStage<Integer> featureLevelOf(Peer peer) {
    return ask(peer, LEVEL_TIMEOUT, MembershipFeature::featureLevel);
  }

  private static int featureLevel(ManagerCheckupBlockingStub manager) {
    try {
      return manager.tellFeatureLevel(TellFeatureLevelRequest.getDefaultInstance()).getKnown();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw e;
      }
      return FeatureLevel.FIRST;
    }
  }

  private CompletionStage<GetContinuityResponse> continuityOf(Peer peer) {
    return ask(peer, CONTINUITY_TIMEOUT, MembershipFeature::continuity);
  }

  private static GetContinuityResponse continuity(ManagerCheckupBlockingStub manager) {
    try {
      return manager.getContinuity(GetContinuityRequest.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw e;
      }
      // The swarm of an older manager cannot raise its tokens.
      return GetContinuityResponse.newBuilder().setRunning(true).build();
    }
  }

  private <R> CompletionStage<R> ask(
      Peer peer, Duration timeout, Function<ManagerCheckupBlockingStub, R> request) {
    try {
      return CompletableFuture.supplyAsync(() -> call(peer, timeout, request), blocking);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private <R> R call(Peer peer, Duration timeout, Function<ManagerCheckupBlockingStub, R> request) {
    ManagedChannel channel = dial.apply(peer);
    try {
      return request.apply(
          ManagerCheckupGrpc.newBlockingStub(channel)
              .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS));
    } finally {
      channel.shutdownNow();
    }
  }
}
