package dev.swarm.worker.agent.logs;

import com.google.protobuf.Timestamp;
import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.AgentLink.LogPublication;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.KeptLogs;
import dev.swarm.core.model.wire.LogCursor;
import dev.swarm.core.model.wire.LogSearch;
import dev.swarm.v1.LoggedTask;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.LogGap;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.support.Permits;
import docker.swarmkit.v1.LogContext;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogStream;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.PublishLogsMessage;
import docker.swarmkit.v1.SubscriptionMessage;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Streams task logs to the manager for one subscription, with back-pressure: at most {@link
 * #WINDOW} messages per task are buffered. Confined to the event loop.
 */
final class LogSubscriptionStream {
  static final int WINDOW = 256;
  private static final int BATCH_MESSAGES_MAX = 256;

  /** The leader buffers one batch from each node while a client is slow. */
  private static final int BATCH_BYTES_MAX = 64 << 10;

  private static final Duration NOT_READY_RETRY = Duration.ofMillis(20);

  private final SubscriptionMessage message;
  private final LogPublication publication;
  private final Engine engine;
  private final EventLoop loop;
  private final Runnable done;
  private final LogSearch search;
  private final LinkedHashMap<String, TaskSource> sources = new LinkedHashMap<>();
  private final Queue<Line> queue = new ConcurrentLinkedQueue<>();

  /**
   * The tasks that had no log yet when they were first offered, so that all their lines are new.
   */
  private final Set<String> awaited = new HashSet<>();

  /** Up to when the archive has sent each task's lines. Absent while the archive is being read. */
  private Optional<Map<String, Instant>> keptUntil = Optional.of(Map.of());

  private Optional<KeptSource> kept = Optional.empty();
  private boolean offered;
  private boolean over;
  private final AtomicBoolean flushing = new AtomicBoolean();
  private Cancellable timer = () -> {};

  private record Line(Source source, LogMessage message, Optional<LoggedTask> task) {}

  LogSubscriptionStream(
      SubscriptionMessage message,
      LogPublication publication,
      Engine engine,
      EventLoop loop,
      Runnable done) {
    this.message = message;
    this.publication = publication;
    this.engine = engine;
    this.loop = loop;
    this.done = done;
    search = new LogSearch(message.getOptions().getSearch());
  }

  LogSelector selector() {
    return message.getSelector();
  }

  boolean follows() {
    return message.getOptions().getFollow();
  }

  boolean wantsKept() {
    return message.getKept();
  }

  /**
   * Sends the archive's lines first. The logs of the node's tasks are opened meanwhile, and wait.
   */
  void addKept(LogKeeper keeper, String nodeId, List<Task> tasks) {
    kept = Optional.of(new KeptSource());
    keptUntil = Optional.empty();
    keeper.read(
        new KeptLogReader.Request(selector(), message.getOptions(), nodeId, tasks), kept.get());
  }

  void add(Task task) {
    if (over || sources.containsKey(task.getId())) {
      return;
    }
    TaskSource source = new TaskSource(task);
    sources.put(task.getId(), source);
    LogSubscriptionOptions wanted = message.getOptions();
    boolean allNew = awaited.remove(task.getId());
    engine.logs(task, options(allNew ? wanted.toBuilder().clearTail().build() : wanted), source);
  }

  /** Adds a starting task if its log is available or, with {@code --follow}, as soon as it is. */
  void addStarting(Task task) {
    CompletableFuture<Void> available = engine.logAvailable(task).toCompletableFuture();
    if (available.state() == Future.State.SUCCESS) {
      add(task);
    } else if (follows() && awaited.add(task.getId())) {
      var _ = available.thenRun(() -> loop.execute(() -> add(task)));
    }
  }

  /** Tells the client why this node sends no log for {@code task}. */
  void explain(Task task, String why) {
    publication.send(
        PublishLogsMessage.newBuilder()
            .setSubscriptionId(message.getId())
            .addMessages(new TaskSource(task).notice(why))
            .build());
  }

  /**
   * Signals that all existing tasks were added to this stream, so a request without {@code
   * --follow} can end.
   */
  void offered() {
    offered = true;
    publication.whenReady(this::wake);
    wake();
  }

  /** Ends the subscription gracefully by sending a close message. */
  void finish() {
    if (over) {
      return;
    }
    publication.send(
        PublishLogsMessage.newBuilder().setSubscriptionId(message.getId()).setClose(true).build());
    publication.complete();
    cancel();
  }

  void cancel() {
    if (over) {
      return;
    }
    over = true;
    timer.cancel();
    queue.clear();
    sources.values().forEach(TaskSource::cancel);
    kept.ifPresent(source -> source.permits.cancel());
    done.run();
  }

  /** Thread-safe. */
  private void wake() {
    if (flushing.compareAndSet(false, true)) {
      loop.execute(this::flush);
    }
  }

  private void flush() {
    flushing.set(false);
    timer.cancel();
    if (over) {
      return;
    }
    if (publication.ended()) {
      cancel();
      return;
    }
    if (!queue.isEmpty() && publication.ready()) {
      PublishLogsMessage batch = batch();
      if (batch.getMessagesCount() > 0) {
        publication.send(batch);
      }
      wake(); // one batch at a time, so that heartbeats are not delayed
      return;
    }
    boolean allRead =
        keptUntil.isPresent() && sources.values().stream().allMatch(source -> source.ended);
    if (queue.isEmpty() && offered && allRead && !follows()) {
      finish();
    } else if (!queue.isEmpty()) {
      timer = loop.schedule(NOT_READY_RETRY, this::flush);
    }
  }

  private PublishLogsMessage batch() {
    PublishLogsMessage.Builder batch =
        PublishLogsMessage.newBuilder().setSubscriptionId(message.getId());
    int bytes = 0;
    Map<Source, Integer> taken = new LinkedHashMap<>();
    Set<String> described = new HashSet<>();
    for (int lines = 0;
        !queue.isEmpty() && lines < BATCH_MESSAGES_MAX && bytes < BATCH_BYTES_MAX;
        lines++) {
      Line line = queue.remove();
      taken.merge(line.source(), 1, Integer::sum);
      // A dropped line counts too, so that a search never holds the event loop for long.
      bytes += line.message().getData().size();
      if (!line.source().sends(line.message()) || !search.passes(line.message())) {
        continue;
      }
      batch.addMessages(line.message());
      if (line.task().isPresent() && described.add(line.task().get().getId())) {
        bytes += line.task().get().getSerializedSize();
        batch.addTasks(line.task().get());
      }
    }
    taken.forEach(Source::taken);
    return batch.build();
  }

  static LogOptions options(LogSubscriptionOptions wanted) {
    List<LogStream> streams = new ArrayList<>(wanted.getStreamsList());
    boolean all = streams.isEmpty();
    // On the wire −1 − n means the last n lines; 0 and above mean all.
    long tail = wanted.getTail() < 0 ? -wanted.getTail() - 1 : -1;
    Timestamp since = wanted.getSince();
    return new LogOptions(
        all || streams.contains(LogStream.LOG_STREAM_STDOUT),
        all || streams.contains(LogStream.LOG_STREAM_STDERR),
        wanted.getFollow(),
        tail,
        wanted.hasSince() && since.getSeconds() > 0
            ? Optional.of(Instant.ofEpochSecond(since.getSeconds(), since.getNanos()))
            : Optional.empty());
  }

  /** Called on the event loop. */
  private interface Source {
    boolean sends(LogMessage line);

    void taken(int lines);
  }

  /** Receives the archive's lines, on the reader's thread. */
  private final class KeptSource implements Source, KeptLogReader.Receiver {
    private final Permits permits = new Permits(() -> {});

    KeptSource() {
      permits.request(WINDOW);
    }

    @Override
    public boolean isCancelled() {
      return permits.isCancelled();
    }

    @Override
    public void send(LogMessage line, Optional<LoggedTask> task) throws InterruptedException {
      if (!permits.isCancelled() && permits.take()) {
        queue.add(new Line(this, line, task));
        wake();
      }
    }

    @Override
    public void done(Map<String, Instant> until) {
      loop.execute(() -> {
        keptUntil = Optional.of(until);
        sources.values().forEach(source -> source.taken(WINDOW));
        wake();
      });
    }

    @Override
    public boolean sends(LogMessage line) {
      return true;
    }

    @Override
    public void taken(int lines) {
      permits.request(lines);
    }
  }

  /** Receives one task's log. The engine calls it on the engine's own threads. */
  private final class TaskSource implements Source, Flow.Subscriber<LogMessage> {
    private final LogContext context;
    private final Optional<LoggedTask> described;
    private Flow.@Nullable Subscription upstream;
    private boolean ended;
    private volatile Timestamp newest;

    TaskSource(Task task) {
      // The task may leave the history before its lines reach the leader.
      described = wantsKept() ? Optional.of(KeptLogs.describe(task)) : Optional.empty();
      newest = task.getMeta().getCreatedAt();
      context =
          LogContext.newBuilder()
              .setServiceId(task.getServiceId())
              .setNodeId(task.getNodeId())
              .setTaskId(task.getId())
              .build();
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      loop.execute(() -> {
        upstream = subscription;
        if (over) {
          subscription.cancel();
        } else if (keptUntil.isPresent()) {
          subscription.request(WINDOW);
        }
      });
    }

    @Override
    public void onNext(LogMessage line) {
      newest = line.getTimestamp();
      queue.add(new Line(this, line.toBuilder().setContext(context).build(), described));
      wake();
    }

    @Override
    public void onError(Throwable error) {
      onNext(notice(Reason.of(error)));
      onComplete();
    }

    LogMessage notice(String why) {
      return LogGap.notice(why, newest, options(message.getOptions())).toBuilder()
          .setContext(context)
          .build();
    }

    @Override
    public void onComplete() {
      loop.execute(() -> {
        ended = true;
        wake();
      });
    }

    /** A copy to the archive may have ended before the engine removed the log. */
    @Override
    public boolean sends(LogMessage line) {
      if (LogCursor.isGap(line)) {
        return true;
      }
      Instant kept = keptUntil.orElse(Map.of()).get(context.getTaskId());
      return (kept == null || Durations.toJava(line.getTimestamp()).isAfter(kept))
          && !KeptLogs.isTooLate(line, message.getOptions());
    }

    @Override
    public void taken(int lines) {
      if (upstream != null) {
        upstream.request(lines);
      }
    }

    void cancel() {
      if (upstream != null) {
        upstream.cancel();
      }
    }
  }
}
