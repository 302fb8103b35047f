package dev.swarm.manager.loop;

import dev.swarm.core.loop.Draft;
import dev.swarm.core.report.event.EventRecorder;
import dev.swarm.core.report.event.UserRequest;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One iteration of the control loop: the Raft entry being built, and the replies to send once it is
 * committed.
 */
final class ControlLoopIteration {
  private final Draft draft;
  private final Faults faults;
  private final List<Runnable> replies = new ArrayList<>();
  private final List<CompletableFuture<?>> asked = new ArrayList<>();
  private final List<StatusReportQueue.Report> reported = new ArrayList<>();
  private final Map<Integer, UserRequest> causes = new HashMap<>();

  ControlLoopIteration(Draft draft, Faults faults) {
    this.draft = draft;
    this.faults = faults;
  }

  Draft draft() {
    return draft;
  }

  /** Registers a reply to send once the request's changes are committed. */
  <R> void answer(CompletableFuture<R> reply, Supplier<R> answer) {
    asked.add(reply);
    replies.add(() -> reply(reply, answer));
  }

  /**
   * Rejects a request only after this iteration's Raft entry commits, because the rejection may
   * rest on an earlier change in that entry.
   */
  void refuse(CompletableFuture<?> reply, RejectedException why) {
    asked.add(reply);
    replies.add(() -> reply.completeExceptionally(why));
  }

  /** Attributes the changes that were added last to a user's request. */
  void attribute(UserRequest request) {
    causes.put(draft.deltas().size() - 1, request);
  }

  /** Adds the entry's events. An internal error loses only those events. */
  void recordEvents() {
    try {
      EventRecorder.record(draft, causes);
    } catch (RuntimeException | Error failure) {
      faults.contain("cannot record the events of a Raft entry", failure);
    }
  }

  boolean hasRequests() {
    return !asked.isEmpty();
  }

  void answer(List<StatusReportQueue.Report> reports) {
    reported.addAll(reports);
  }

  private <R> void reply(CompletableFuture<R> reply, Supplier<R> answer) {
    try {
      reply.complete(answer.get());
    } catch (RuntimeException | Error failure) {
      reply.completeExceptionally(failure);
      faults.contain("the leader cannot build the response to an API request", failure);
    }
  }

  /** Sends all replies. Call when the entry is committed or no change was needed. */
  void done() {
    replies.forEach(Runnable::run);
    reported.forEach(report -> report.from().forEach(StatusReportQueue.ReportCall::done));
  }

  /**
   * Fails this iteration's API requests and task status reports, after an internal error or if the
   * commit or this manager's leadership was not confirmed.
   */
  void failed(Throwable why) {
    asked.forEach(reply -> reply.completeExceptionally(why));
    reported.forEach(report -> StatusReportQueue.fail(report, why));
  }
}
