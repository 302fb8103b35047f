package dev.swarm.manager.loop;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskStatus;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Bounded queue of task status reports from agents. Reports on the same task are merged: the most
 * advanced status wins, and the first terminal status is final.
 */
final class StatusReportQueue {
  /** Maximum number of tasks with a queued report. */
  static final int COUNT_MAX = 200_000;

  /** Maximum estimated size of all queued reports. */
  static final long BYTES_MAX = 64 << 20;

  /** Maximum number of calls that wait for a reply. */
  static final int CALLS_MAX = 20_000;

  private final Map<TaskId, Report> waiting = new LinkedHashMap<>();
  private long bytes;
  private int calls;

  /**
   * One agent's call with task status reports. It completes when all are committed or superseded.
   */
  static final class ReportCall {
    final CompletableFuture<Boolean> reply;
    private int left;

    ReportCall(CompletableFuture<Boolean> reply) {
      this.reply = reply;
    }

    void done() {
      if (--left <= 0) {
        reply.complete(true);
      }
    }
  }

  /**
   * The reported status of one task.
   *
   * @param from the calls that wait for its commit
   */
  record Report(NodeId node, TaskId task, TaskStatus status, List<ReportCall> from) {
    int bytes() {
      return sizeOf(status);
    }
  }

  private static int sizeOf(TaskStatus status) {
    return 200
        + 2 * (status.message().length() + status.err().length())
        + status.run().ports().getSerializedSize();
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Queues a call's reports; returns false if the queue is full. */
  boolean add(NodeId node, Map<TaskId, TaskStatus> statuses, ReportCall reportCall) {
    if (statuses.isEmpty()) {
      reportCall.done();
      return true;
    }
    long more = statuses.values().stream().mapToLong(StatusReportQueue::sizeOf).sum();
    if (waiting.size() + statuses.size() > COUNT_MAX
        || bytes + more > BYTES_MAX
        || calls >= CALLS_MAX) {
      return false;
    }
    calls++;
    var _ = reportCall.reply.whenComplete((done, failure) -> calls--);
    reportCall.left = statuses.size();
    statuses.forEach((task, status) ->
        put(new Report(node, task, status, new ArrayList<>(List.of(reportCall)))));
    return true;
  }

  private void put(Report fresh) {
    Report old = waiting.get(fresh.task);
    if (old == null) {
      waiting.put(fresh.task, fresh);
      bytes += fresh.bytes();
      return;
    }
    old.from.addAll(fresh.from);
    TaskStatus last = old.status.after(fresh.status);
    if (old.node.equals(fresh.node) && last != old.status) {
      waiting.put(fresh.task, new Report(fresh.node, fresh.task, last, old.from));
      bytes += fresh.bytes() - old.bytes();
    }
  }

  /** Removes and returns the oldest reports, up to {@code bytesMax} but at least one, if any. */
  List<Report> take(int bytesMax) {
    List<Report> taken = new ArrayList<>();
    int size = 0;
    for (Iterator<Report> all = waiting.values().iterator(); all.hasNext(); ) {
      Report report = all.next();
      size += report.bytes();
      if (!taken.isEmpty() && size > bytesMax) {
        break;
      }
      taken.add(report);
      bytes -= report.bytes();
      all.remove();
    }
    return taken;
  }

  void refuse(Throwable why) {
    waiting.values().forEach(report -> fail(report, why));
    waiting.clear();
    bytes = 0;
  }

  static void fail(Report report, Throwable why) {
    report.from.forEach(reportCall -> reportCall.reply.completeExceptionally(why));
  }
}
