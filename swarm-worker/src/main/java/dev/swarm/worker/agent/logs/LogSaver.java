package dev.swarm.worker.agent.logs;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.KeptLogs;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.support.LogCondition;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Copies an ended task's log from the engine to the archive. A repeated copy adds only the lines
 * that the archive lacks. Calls block.
 */
record LogSaver(EngineLogs engine, LogArchive archive, Clock clock) {
  /** Limits the time for which a log without a size limit delays its container's removal. */
  static final int LINES_MAX = 1_000_000;

  private static final Duration ENGINE_TIMEOUT = Duration.ofSeconds(30);

  void save(Task task, BooleanSupplier cancelled) throws IOException, InterruptedException {
    if (!archive.accepts(task.getServiceId())) {
      return;
    }
    LogCondition condition = engine.condition(task, ENGINE_TIMEOUT);
    if (condition == LogCondition.EXTERNAL) {
      return;
    }
    Optional<Instant> saved = archive.newest(task.getServiceId(), task.getId());
    if (condition == LogCondition.REMOVED) {
      if (saved.isEmpty()) {
        archive.recordLoss(task.getServiceId(), LogLoss.REMOVED, endOf(task));
      }
      return;
    }
    if (condition == LogCondition.ROTATED) {
      Optional<Instant> start = engine.start(task);
      if (start.isPresent()) {
        archive.recordLoss(task.getServiceId(), LogLoss.ROTATED, start.get());
      }
    }
    Instant oldest = clock.now().minus(KeptLogs.RETENTION);
    copy(
        task,
        saved.map(time -> time.plusNanos(1)).filter(oldest::isBefore).orElse(oldest),
        cancelled);
  }

  private void copy(Task task, Instant since, BooleanSupplier cancelled)
      throws IOException, InterruptedException {
    // Other runtimes have small logs, and collect a tail in memory.
    long tail = task.getSpec().hasContainer() ? LINES_MAX : -1;
    LogSegmentWriter segments =
        new LogSegmentWriter(archive, task.getServiceId(), KeptLogs.describe(task));
    Instant first = since;
    long count = 0;
    try (EngineLogs.Lines lines =
        engine.open(task, new LogOptions(true, true, false, tail, Optional.of(since)))) {
      for (Optional<LogMessage> next = lines.next(); next.isPresent(); next = lines.next()) {
        if (cancelled.getAsBoolean()) {
          return;
        }
        LogMessage line = withTimestamp(next.get(), task);
        Instant time = Durations.toJava(line.getTimestamp());
        if (count++ == 0) {
          first = time;
        }
        if (!time.isBefore(since)) {
          segments.add(line);
        }
      }
    } finally {
      segments.flush(); // A log that breaks off is better than none.
    }
    if (count == tail) {
      archive.recordLoss(task.getServiceId(), LogLoss.ROTATED, first);
    }
  }

  private LogMessage withTimestamp(LogMessage line, Task task) {
    return line.hasTimestamp()
        ? line
        : line.toBuilder().setTimestamp(Durations.toWire(endOf(task))).build();
  }

  /** A task that is removed while it runs gets no final status. */
  Instant endOf(Task task) {
    return task.getStatus().getStateValue() > TaskState.RUNNING_VALUE
        ? Durations.toJava(task.getStatus().getTimestamp())
        : clock.now();
  }
}
