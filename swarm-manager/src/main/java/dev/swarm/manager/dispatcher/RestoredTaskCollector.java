package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.control.node.Returned;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.TellTasksRequest;
import dev.swarm.v1.TellTasksResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Collects the tasks that nodes report after a restore from backup. Thread-safe. */
final class RestoredTaskCollector {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final int POLLS_MAX = 50;

  private final EventLoop events;
  private final Clock clock;
  private final AgentSessions sessions;
  private final Supplier<Snapshot> seen;

  /**
   * @param seen returns the state that was last sent to the agents; called on the event loop
   */
  RestoredTaskCollector(DispatcherContext context, Supplier<Snapshot> seen) {
    events = context.events();
    clock = context.clock();
    sessions = context.sessions();
    this.seen = seen;
  }

  CompletionStage<TellTasksResponse> tellTasks(NodeId node, TellTasksRequest request) {
    AgentSession session = sessions.get(node, request.getSessionId());
    if (session == null) {
      return AgentSessions.invalidSession();
    }
    session.reportedTasks = Optional.of(TaskReportConverter.read(node, request));
    return CompletableFuture.completedFuture(TellTasksResponse.getDefaultInstance());
  }

  CompletionStage<List<Returned>> returned() {
    CompletableFuture<List<Returned>> all = new CompletableFuture<>();
    events.execute(() -> collect(all, POLLS_MAX));
    return all;
  }

  private void collect(CompletableFuture<List<Returned>> all, int pollsLeft) {
    List<Returned> reported = new ArrayList<>();
    for (AgentSession session : sessions.all()) {
      Optional<Returned> one = session.reportedTasks;
      if (one.isPresent()) {
        reported.add(one.get());
      } else if (mayStillReport(session) && seen.get().holdsStill()) {
        if (pollsLeft > 0) {
          events.schedule(POLL_INTERVAL, () -> collect(all, pollsLeft - 1));
        } else {
          String why =
              "node "
                  + session.node
                  + " has not reported its tasks to the manager: check the daemon log on that node";
          all.completeExceptionally(
              new RejectedException(new Rejection(Rejection.Kind.UNAVAILABLE, why)));
        }
        return;
      }
    }
    reported.sort(Comparator.comparing(Returned::node));
    all.complete(reported);
  }

  /** No node is marked Down during a restore, so a failed node's session stays open. */
  private boolean mayStillReport(AgentSession session) {
    Duration limit = session.timeout().plus(NodeFailureDetector.REGISTER_WITHIN);
    return session.isNative
        && session.isOpen()
        && Duration.ofNanos(session.sinceHeartbeat(clock.nanoTime())).compareTo(limit) <= 0;
  }
}
