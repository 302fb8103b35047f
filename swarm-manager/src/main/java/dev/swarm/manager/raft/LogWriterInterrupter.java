package dev.swarm.manager.raft;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;

/**
 * Speeds up closing the Raft log by waking Ratis's writer thread, which otherwise checks for the
 * close only once a second. The thread is interrupted only while it waits, because an interrupt
 * during I/O would close its file.
 */
final class LogWriterInterrupter implements Runnable, AutoCloseable {
  private static final Duration EVERY = Duration.ofMillis(10);

  private final RaftServer.Division division;
  private final Future<?> polling;
  private boolean closedBefore;

  /** Starts polling; close this object once the log is closed. */
  LogWriterInterrupter(RaftServer.Division division, ScheduledExecutorService timer) {
    this.division = division;
    polling = begin(timer);
  }

  private Future<?> begin(ScheduledExecutorService timer) {
    long millis = EVERY.toMillis();
    try {
      return timer.scheduleWithFixedDelay(this, millis, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(null); // the log is closed already
    }
  }

  @Override
  public void run() {
    boolean closed = division.getRaftLog() instanceof RaftLogBase log && !log.isOpened();
    // Wait one more poll: the log is marked closed just before its writer is told to stop.
    if (closed && closedBefore) {
      wake();
    }
    closedBefore = closed;
  }

  private void wake() {
    String name = division.getMemberId() + "-SegmentedRaftLogWorker";
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().equals(name) && thread.getState() == Thread.State.TIMED_WAITING) {
        thread.interrupt();
      }
    }
  }

  @Override
  public void close() {
    polling.cancel(false);
  }
}
