package dev.swarm.worker.agent.logs;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.support.ExtendedEngine;
import dev.swarm.worker.engine.support.LogCondition;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads tasks' logs from the engine, with blocking calls. Thread-safe. */
final class EngineLogs {
  private static final int WINDOW = 256;
  private static final int STALL_SECONDS_MAX = 30;

  private final Engine engine;
  private final EventLoop loop;

  EngineLogs(Engine engine, EventLoop loop) {
    this.engine = engine;
    this.loop = loop;
  }

  LogCondition condition(Task task, Duration timeout) throws IOException, InterruptedException {
    try {
      return ExtendedEngine.logConditionOf(engine, task)
          .toCompletableFuture()
          .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new IOException(Reason.of(e), e);
    } catch (TimeoutException e) {
      throw new IOException("the engine did not describe the task's log in time", e);
    }
  }

  /** Returns the time of the oldest line that the engine has. */
  Optional<Instant> start(Task task) throws IOException, InterruptedException {
    try (Lines lines = open(task, new LogOptions(true, true, false, -1, Optional.empty()))) {
      return lines.next().map(line -> Durations.toJava(line.getTimestamp()));
    }
  }

  Lines open(Task task, LogOptions options) {
    Lines lines = new Lines();
    loop.execute(() -> {
      try {
        engine.logs(task, options, lines);
      } catch (RuntimeException failure) {
        lines.onError(failure);
      }
    });
    return lines;
  }

  /** One task's log, for one reading thread. */
  static final class Lines implements Flow.Subscriber<LogMessage>, AutoCloseable {
    private final CompletableFuture<Flow.Subscription> upstream = new CompletableFuture<>();

    /** An empty element ends the log. */
    private final BlockingQueue<Optional<LogMessage>> queue = new LinkedBlockingQueue<>();

    private volatile Optional<Throwable> failure = Optional.empty();
    private long taken;

    /** Returns the next line, or empty at the end of the log. */
    Optional<LogMessage> next() throws IOException, InterruptedException {
      if (taken++ % WINDOW == 0) {
        var _ = upstream.thenAccept(subscription -> subscription.request(WINDOW));
      }
      Optional<LogMessage> line =
          Optional.ofNullable(queue.poll(STALL_SECONDS_MAX, TimeUnit.SECONDS))
              .orElseThrow(() -> new IOException("the engine stopped sending the task's log"));
      if (line.isEmpty() && failure.isPresent()) {
        throw new IOException(Reason.of(failure.get()), failure.get());
      }
      return line;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      upstream.complete(subscription);
    }

    @Override
    public void onNext(LogMessage line) {
      queue.add(Optional.of(line));
    }

    @Override
    public void onError(Throwable error) {
      failure = Optional.of(error);
      onComplete();
    }

    @Override
    public void onComplete() {
      queue.add(Optional.empty());
    }

    @Override
    public void close() {
      var _ = upstream.thenAccept(Flow.Subscription::cancel);
    }
  }
}
