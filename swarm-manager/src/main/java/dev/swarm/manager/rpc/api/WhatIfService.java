package dev.swarm.manager.rpc.api;

import dev.swarm.core.api.Clock;
import dev.swarm.core.loop.Backlog;
import dev.swarm.core.loop.whatif.WhatIf;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.operation.deploy.StackPlans;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.WhatIfGrpc;
import dev.swarm.v1.WhatIfRequest;
import docker.swarmkit.v1.ManagerStatus;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the WhatIf gRPC service. It runs one simulation at a time, off the control loop. */
public final class WhatIfService extends WhatIfGrpc.WhatIfImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(WhatIfService.class);

  /** The sum of both limits is below the 20 s for which the Engine API waits. */
  private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(4);

  private static final Duration TIME_LIMIT = Duration.ofSeconds(15);
  private static final int ADMITTED_MAX = 8;
  private static final Rejection BUSY =
      new Rejection(Rejection.Kind.UNAVAILABLE, StackPlans.LEADER_BUSY);

  private final Supplier<CompletionStage<Backlog>> backlogs;
  private final Function<NodeId, Optional<ManagerStatus>> managers;
  private final Clock clock;
  private final Executor executor;
  private final Semaphore admitted = new Semaphore(ADMITTED_MAX);
  private final Semaphore running = new Semaphore(1, true);

  /**
   * Creates the service.
   *
   * @param backlogs performs a linearizable read
   * @param managers returns a node's Raft member status; empty for a non-member
   * @param executor must use platform threads: a simulation would hold a virtual thread's carrier
   */
  public WhatIfService(
      Supplier<CompletionStage<Backlog>> backlogs,
      Function<NodeId, Optional<ManagerStatus>> managers,
      Clock clock,
      Executor executor) {
    this.backlogs = backlogs;
    this.managers = managers;
    this.clock = clock;
    this.executor = executor;
  }

  @Override
  public void predict(WhatIfRequest request, StreamObserver<Prediction> observer) {
    Replies.answer(
        simulate((backlog, timedOut) ->
            WhatIf.predict(backlog, request, voters(backlog.snapshot()), clock.now(), timedOut)),
        observer);
  }

  /** A simulation on a snapshot, which ends early once {@code timedOut} is true. */
  interface Simulation<R> {
    R run(Backlog backlog, BooleanSupplier timedOut) throws RejectedException;
  }

  /** Queues a simulation for the current gRPC call. */
  <R> CompletionStage<R> simulate(Simulation<R> simulation) {
    if (!admitted.tryAcquire()) {
      return CompletableFuture.failedStage(new RejectedException(BUSY));
    }
    Context call = Context.current();
    return backlogs
        .get()
        .thenApplyAsync(
            backlog -> {
              try {
                return runAlone(simulation, backlog, call);
              } catch (RejectedException e) {
                throw new CompletionException(e);
              } catch (RuntimeException e) {
                LOG.error("internal error in a what-if simulation", e);
                throw new Decision.FaultException(e);
              }
            },
            executor)
        .whenComplete((_, error) -> admitted.release());
  }

  private <R> R runAlone(Simulation<R> simulation, Backlog backlog, Context call)
      throws RejectedException {
    try {
      if (!running.tryAcquire(QUEUE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new RejectedException(BUSY);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RejectedException(BUSY);
    }
    try {
      long started = clock.nanoTime();
      return simulation.run(
          backlog, () -> call.isCancelled() || clock.nanoTime() - started > TIME_LIMIT.toNanos());
    } finally {
      running.release();
    }
  }

  /** Returns the Raft voters, and whether each is reachable. */
  Map<NodeId, Boolean> voters(Snapshot snapshot) {
    Map<NodeId, Boolean> voters = new HashMap<>();
    for (NodeId node : snapshot.nodes().keys()) {
      managers
          .apply(node)
          .ifPresent(
              status -> voters.put(node, status.getReachability() == Reachability.REACHABLE));
    }
    return voters;
  }
}
