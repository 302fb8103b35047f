package dev.swarm.manager.metrics;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.StateMachine;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.metrics.Measures.Work;
import io.grpc.BindableService;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Adds metrics to a manager's Raft log, state machine, control loop and API by wrapping them. If
 * metrics are disabled, each is returned unchanged.
 */
public final class Measured {
  private final Measures measures;
  private final Clock clock;

  public Measured(Measures measures, Clock clock) {
    this.measures = measures;
    this.clock = clock;
  }

  public boolean isOn() {
    return measures != Measures.NONE;
  }

  private void took(Work work, long sinceNanos) {
    measures.took(work, clock.nanoTime() - sinceNanos);
  }

  public Consumer<Runnable> turns() {
    return isOn() ? this::turn : Runnable::run;
  }

  private void turn(Runnable turn) {
    long start = clock.nanoTime();
    turn.run();
    took(Work.TURN, start);
  }

  public ReplicatedLog log(ReplicatedLog log) {
    return isOn() ? new TimedReplicatedLog(log, start -> took(Work.COMMIT, start), clock) : log;
  }

  public StateMachine machine(StateMachine machine) {
    return isOn()
        ? new TimedStateMachine(
            machine, measures::applied, start -> took(Work.SNAPSHOT, start), clock)
        : machine;
  }

  /** Wraps {@code requests} to time API writes until they are committed or rejected. */
  public Requests requests(Requests requests) {
    return isOn() ? new TimedRequests(requests) : requests;
  }

  private final class TimedRequests implements Requests {
    private final Requests requests;

    private TimedRequests(Requests requests) {
      this.requests = requests;
    }

    @Override
    public Snapshot snapshot() {
      return requests.snapshot();
    }

    @Override
    public CompletionStage<Snapshot> read() {
      return requests.read();
    }

    @Override
    public <R> CompletionStage<R> submit(Decision<R> decision) {
      long start = clock.nanoTime();
      return requests.submit(decision).whenComplete((done, failure) -> took(Work.WRITE, start));
    }
  }

  /** Wraps {@code service} to time its Get and List calls. */
  public BindableService reads(BindableService service) {
    return isOn()
        ? () -> ServerInterceptors.intercept(service, new ReadTimingInterceptor())
        : service;
  }

  private final class ReadTimingInterceptor implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
      if (!method.startsWith("Get") && !method.startsWith("List")) {
        return next.startCall(call, headers);
      }
      long start = clock.nanoTime();
      return next.startCall(
          new SimpleForwardingServerCall<Q, R>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
              took(Work.READ, start);
              super.close(status, trailers);
            }
          },
          headers);
    }
  }
}
