package dev.swarm.manager.operation.backup;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.dispatcher.AgentRequestException;
import dev.swarm.manager.operation.volume.TransferBroker;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupJobStatus.State;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends the jobs of one phase to their nodes until they end. Its stages complete on the event loop,
 * and never after {@link #cancel}.
 */
final class JobPoller {
  private static final Duration POLL_DELAY = Duration.ofMillis(200);

  /**
   * If an answer took at least this long, the next poll follows without a delay. A node holds its
   * answer back while the job runs.
   */
  private static final Duration LONG_POLL = Duration.ofMillis(500);

  /**
   * How long a job waits for a node that does not answer. Nodes are disconnected for a while after
   * an election, and while their daemon restarts.
   */
  private static final Duration OUTAGE_MAX = Duration.ofMinutes(1);

  private static final int NODES_AT_A_TIME = 8;

  private final Supplier<Snapshot> state;
  private final BackupHost host;
  private final EventLoop events;
  private final Clock clock;
  private final Map<String, String> progress = new ConcurrentSkipListMap<>();
  private boolean cancelled;

  JobPoller(Supplier<Snapshot> state, BackupHost host, EventLoop events, Clock clock) {
    this.state = state;
    this.host = host;
    this.events = events;
    this.clock = clock;
  }

  void cancel() {
    cancelled = true;
  }

  /** Describes the running jobs. Thread-safe. */
  String progress() {
    return String.join("; ", progress.values());
  }

  /**
   * Completes when the job is done. A restore's job that may not install yet completes when its
   * download is done.
   */
  CompletionStage<BackupJobStatus> run(NodeId node, BackupJob job) {
    PolledJob polled = new PolledJob(node, job);
    later(Duration.ZERO, polled::poll);
    return polled.result.whenComplete((status, failure) -> progress.remove(node.value()));
  }

  /** One job on one node. Used on the event loop. */
  private final class PolledJob {
    private final NodeId node;
    private final BackupJob job;
    private final CompletableFuture<BackupJobStatus> result = new CompletableFuture<>();

    /** When the oldest request without an answer was sent. */
    private long askedNanos;

    PolledJob(NodeId node, BackupJob job) {
      this.node = node;
      this.job = job;
    }

    void poll() {
      askedNanos = clock.nanoTime();
      send();
    }

    private void send() {
      if (state.get().nodes().find(node).map(Node::isDown).orElse(true)) {
        fail("node %s is Down".formatted(nodeName()));
        return;
      }
      host.ask(node, job)
          .whenComplete((status, failure) -> {
            if (failure == null) {
              later(Duration.ZERO, () -> answered(status));
            } else {
              later(Duration.ZERO, () -> unanswered(failure));
            }
          });
    }

    private void answered(BackupJobStatus status) {
      String message = Printable.of(Excerpt.of(status.getMessage(), AgentMethod.ERROR_BYTES_MAX));
      if (status.getState() == State.FAILED) {
        fail(message);
        return;
      }
      boolean awaitsInstall = status.getState() == State.DOWNLOADED && !job.getInstall();
      if (status.getState() == State.DONE || awaitsInstall) {
        result.complete(status);
        return;
      }
      if (!message.isEmpty()) {
        progress.put(node.value(), nodeName() + ": " + message);
      }
      later(hasWaited(LONG_POLL) ? Duration.ZERO : POLL_DELAY, this::poll);
    }

    private void unanswered(Throwable failure) {
      if (isOutage(failure) && !hasWaited(OUTAGE_MAX)) {
        later(POLL_DELAY, this::send);
        return;
      }
      fail("node %s: %s".formatted(nodeName(), TransferBroker.explain(failure)));
    }

    private boolean hasWaited(Duration time) {
      return clock.nanoTime() - askedNanos >= time.toNanos();
    }

    private String nodeName() {
      return state.get().nodeName(node);
    }

    private void fail(String why) {
      result.completeExceptionally(new IOException(why));
    }
  }

  private static boolean isOutage(Throwable failure) {
    return Objects.requireNonNullElse(failure.getCause(), failure)
            instanceof AgentRequestException known
        && (known.kind() == AgentRequestException.Kind.NOT_CONNECTED
            || known.kind() == AgentRequestException.Kind.TIMEOUT);
  }

  /** Runs the work for each item, one at a time on each node, and returns the results in order. */
  <T, R> CompletionStage<List<R>> each(
      List<T> items, Function<T, String> node, Function<T, CompletionStage<R>> work) {
    Map<String, Integer> lanes = new HashMap<>();
    Map<Integer, CompletableFuture<?>> last = new HashMap<>();
    List<CompletableFuture<R>> results = new ArrayList<>();
    for (T item : items) {
      int lane = lanes.computeIfAbsent(node.apply(item), key -> lanes.size() % NODES_AT_A_TIME);
      CompletableFuture<R> result =
          last.getOrDefault(lane, CompletableFuture.completedFuture(item))
              .thenCompose(_ -> work.apply(item));
      last.put(lane, result);
      results.add(result);
    }
    return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> results.stream().map(CompletableFuture::join).toList());
  }

  /**
   * Polls {@code awaited} until it returns empty. Until then, its text is shown as the progress.
   */
  CompletionStage<Void> until(Supplier<Optional<String>> awaited) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    later(Duration.ZERO, () -> check(awaited, done));
    return done;
  }

  private void check(Supplier<Optional<String>> awaited, CompletableFuture<Void> done) {
    Optional<String> what = awaited.get();
    if (what.isPresent()) {
      progress.put("", what.get());
      later(POLL_DELAY, () -> check(awaited, done));
    } else {
      progress.remove("");
      done.complete(null);
    }
  }

  private void later(Duration delay, Runnable task) {
    var _ =
        events.schedule(
            delay,
            () -> {
              if (!cancelled) {
                task.run();
              }
            });
  }
}
