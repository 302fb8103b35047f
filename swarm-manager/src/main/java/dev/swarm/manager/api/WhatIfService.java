package dev.swarm.manager.api;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.plan.Rejection;
import dev.swarm.core.plan.Rejection.RejectedException;
import dev.swarm.core.plan.Requests;
import dev.swarm.core.port.Clock;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.whatif.WhatIf;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.WhatIfGrpc;
import dev.swarm.v1.WhatIfRequest;
import docker.swarmkit.v1.ManagerStatus;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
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
      new Rejection(
          Rejection.Kind.UNAVAILABLE, "the leader is busy with other what-if requests: try again");

  private final Requests requests;
  private final Function<NodeId, Optional<ManagerStatus>> managers;
  private final Clock clock;
  private final Executor executor;
  private final Semaphore admitted = new Semaphore(ADMITTED_MAX);
  private final Semaphore running = new Semaphore(1, true);

  /**
   * Creates the service.
   *
   * @param managers returns a node's Raft member status; empty for a non-member
   * @param executor must use platform threads: a simulation would hold a virtual thread's carrier
   */
  public WhatIfService(
      Requests requests,
      Function<NodeId, Optional<ManagerStatus>> managers,
      Clock clock,
      Executor executor) {
    this.requests = requests;
    this.managers = managers;
    this.clock = clock;
    this.executor = executor;
  }

  @Override
  public void predict(WhatIfRequest request, StreamObserver<Prediction> observer) {
    if (!admitted.tryAcquire()) {
      observer.onError(Replies.status(BUSY).asRuntimeException());
      return;
    }
    Context call = Context.current();
    var _ =
        requests
            .read()
            .thenAcceptAsync(snapshot -> answer(snapshot, request, call, observer), executor)
            .whenComplete(
                (_, failure) -> {
                  admitted.release();
                  if (failure != null) {
                    observer.onError(Replies.status(failure).asRuntimeException());
                  }
                });
  }

  private void answer(
      Snapshot snapshot, WhatIfRequest request, Context call, StreamObserver<Prediction> observer) {
    Prediction prediction;
    try {
      prediction = simulate(snapshot, request, call);
    } catch (RejectedException e) {
      observer.onError(Replies.status(e.rejection()).asRuntimeException());
      return;
    } catch (RuntimeException e) {
      LOG.error("internal error in a what-if simulation", e);
      observer.onError(
          Status.INTERNAL
              .withDescription("internal error in the simulation: see the leader's daemon log")
              .asRuntimeException());
      return;
    }
    observer.onNext(prediction);
    observer.onCompleted();
  }

  private Prediction simulate(Snapshot snapshot, WhatIfRequest request, Context call)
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
      return WhatIf.predict(
          snapshot,
          request,
          voters(snapshot),
          clock.now(),
          () -> call.isCancelled() || clock.nanoTime() - started > TIME_LIMIT.toNanos());
    } finally {
      running.release();
    }
  }

  private Map<NodeId, Boolean> voters(Snapshot snapshot) {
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
