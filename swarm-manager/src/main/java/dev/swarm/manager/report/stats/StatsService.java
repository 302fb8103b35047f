package dev.swarm.manager.report.stats;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.UsageSampling;
import dev.swarm.core.report.stats.StatsQuery;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.v1.GetStatsRequest;
import dev.swarm.v1.HostReport;
import dev.swarm.v1.StatsGrpc;
import dev.swarm.v1.StatsReport;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** The leader's gRPC service for {@code swarm stats}. It writes nothing to the Raft log. */
public final class StatsService extends StatsGrpc.StatsImplBase {
  /** A sample takes 1 to 3 s, so this covers well over 1,000 nodes within the time limit. */
  private static final int NODES_CONCURRENT_MAX = 512;

  private static final int REPORTS_CONCURRENT_MAX = 8;
  private static final Duration TIME_LIMIT = Duration.ofSeconds(9);

  /** A task list must not wait long for a node. */
  private static final Duration HEALTH_TIME_LIMIT = Duration.ofSeconds(2);

  private final Requests requests;
  private final Supplier<Map<NodeId, HostReport>> hosts;
  private final UsageFanOut fanOut;
  private final UsageFanOut healthFanOut;
  private final Clock clock;
  private final Executor blocking;
  private final Semaphore reports = new Semaphore(REPORTS_CONCURRENT_MAX);

  /** Creates the service. {@code blocking} must provide a thread for each task. */
  public StatsService(
      Requests requests,
      AgentRequests agents,
      Supplier<Map<NodeId, HostReport>> hosts,
      Clock clock,
      Executor blocking) {
    this.hosts = hosts;
    this.requests = requests;
    this.clock = clock;
    this.blocking = blocking;
    fanOut =
        new UsageFanOut(
            (node, request, timeout) -> agents.ask(node, UsageSampling.METHOD, request, timeout),
            clock,
            NODES_CONCURRENT_MAX,
            TIME_LIMIT);
    healthFanOut =
        new UsageFanOut(
            (node, request, timeout) ->
                agents.ask(
                    node,
                    UsageSampling.METHOD,
                    request.toBuilder().setHealth(true).build(),
                    timeout),
            clock,
            NODES_CONCURRENT_MAX,
            HEALTH_TIME_LIMIT);
  }

  @Override
  public void getStats(GetStatsRequest request, StreamObserver<StatsReport> observer) {
    Replies.answer(
        requests.read().thenApplyAsync(state -> report(state, request), blocking), observer);
  }

  private StatsReport report(Snapshot state, GetStatsRequest request) {
    Optional<Rejection> invalid = StatsQuery.check(state, request);
    if (invalid.isPresent()) {
      throw rejected(invalid.get());
    }
    if (!reports.tryAcquire()) {
      throw unavailable("too many usage reports are in progress; try again in a few seconds");
    }
    try {
      StatsQuery query = new StatsQuery(state, request);
      return query.report(
          (request.getHealth() ? healthFanOut : fanOut).collect(query.targets()),
          hosts.get(),
          clock.now().truncatedTo(ChronoUnit.MILLIS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unavailable("the leader is stopping; try again");
    } finally {
      reports.release();
    }
  }

  private static CompletionException unavailable(String why) {
    return rejected(new Rejection(Rejection.Kind.UNAVAILABLE, "cannot measure usage: " + why));
  }

  private static CompletionException rejected(Rejection rejection) {
    return new CompletionException(new Rejection.RejectedException(rejection));
  }
}
