package dev.swarm.worker.agent.logs;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ForwardingEngine;
import dev.swarm.worker.engine.support.LogCondition;
import dev.swarm.worker.scripted.ScriptedEngine;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.Task;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;

/** An engine that has only logs. Thread-safe. */
final class LoggingEngine extends ForwardingEngine {
  final Map<String, List<LogMessage>> logs = new ConcurrentHashMap<>();
  volatile LogCondition condition = LogCondition.COMPLETE;
  volatile boolean away;
  volatile boolean removalFails;

  /** No line is sent until this completes. */
  volatile CompletableFuture<Void> readable = CompletableFuture.completedFuture(null);

  final CompletableFuture<Void> opened = new CompletableFuture<>();

  LoggingEngine() {
    super(new ScriptedEngine(new VirtualTime()));
  }

  @Override
  public CompletionStage<LogCondition> logCondition(Task task) {
    return away
        ? CompletableFuture.failedStage(new EngineException("the engine cannot be reached"))
        : CompletableFuture.completedStage(
            logs.containsKey(task.getId()) ? condition : LogCondition.REMOVED);
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    return CompletableFuture.completedStage(Unit.NONE);
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    if (away || removalFails) {
      return CompletableFuture.failedStage(new EngineException("the engine cannot be reached"));
    }
    logs.remove(taskId);
    return CompletableFuture.completedStage(null);
  }

  @Override
  public void logs(Task task, LogOptions options, Flow.Subscriber<LogMessage> subscriber) {
    List<LogMessage> all = logs.getOrDefault(task.getId(), List.of());
    Instant since = options.since().orElse(Instant.MIN);
    Iterator<LogMessage> lines =
        all.stream()
            .skip(options.tail() < 0 ? 0 : Math.max(0, all.size() - options.tail()))
            .filter(line -> !Durations.toJava(line.getTimestamp()).isBefore(since))
            .iterator();
    subscriber.onSubscribe(
        new Flow.Subscription() {
          private boolean ended;

          @Override
          public void request(long n) {
            var _ = readable.thenRun(() -> send(n));
          }

          private synchronized void send(long n) {
            for (long i = 0; i < n && lines.hasNext(); i++) {
              subscriber.onNext(lines.next());
            }
            if (!lines.hasNext() && !ended) {
              ended = true;
              subscriber.onComplete();
            }
          }

          @Override
          public void cancel() {}
        });
    opened.complete(null);
  }
}
