package dev.swarm.worker.agent.logs;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.KeptLogs;
import dev.swarm.v1.LoggedTask;
import dev.swarm.worker.engine.LogGap;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.support.LogCondition;
import docker.swarmkit.v1.LogContext;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogStream;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;

/**
 * Sends one subscription the archive's lines, and a notice for each reason why the node lacks lines
 * of the requested period. A tail counts all of a service's lines in the archive together, because
 * a crash loop leaves thousands of tasks. Blocks its thread, and holds one line at a time.
 */
final class KeptLogReader {
  private static final Duration ENGINE_TIMEOUT = Duration.ofSeconds(5);

  /**
   * A subscription.
   *
   * @param tasks the selected tasks that the node still has
   */
  record Request(
      LogSelector selector, LogSubscriptionOptions options, String nodeId, List<Task> tasks) {
    Set<String> serviceIds() {
      Set<String> ids = new LinkedHashSet<>(selector.getServiceIdsList());
      tasks.forEach(task -> ids.add(task.getServiceId()));
      return ids;
    }

    boolean wantsLines() {
      return LogSubscriptionStream.options(options).tail() != 0;
    }
  }

  /** Called on the reader's thread. */
  interface Receiver {
    boolean isCancelled();

    /** Blocks until the subscription can take the line. A notice has no task. */
    void send(LogMessage line, Optional<LoggedTask> task) throws InterruptedException;

    /** Ends the lines, and tells up to when the archive has each of the request's tasks. */
    void done(Map<String, Instant> keptUntil);
  }

  private interface LineHandler {
    void accept(LoggedTask task, LogMessage line) throws InterruptedException;
  }

  private final LogArchive archive;
  private final EngineLogs engine;
  private final Request request;
  private final Receiver receiver;
  private final LogOptions options;
  private final Instant since;
  private final Instant until;
  private final Set<String> taskIds;
  private final Map<String, Instant> keptUntil = new HashMap<>();
  private boolean engineFailed;
  private long counted;

  KeptLogReader(
      LogArchive archive, EngineLogs engine, Request request, Receiver receiver, Instant now) {
    this.archive = archive;
    this.engine = engine;
    this.request = request;
    this.receiver = receiver;
    LogSubscriptionOptions wanted = request.options();
    options = LogSubscriptionStream.options(wanted);
    since = KeptLogs.periodStart(wanted, now);
    until = wanted.hasUntil() ? Durations.toJava(wanted.getUntil()) : Instant.MAX;
    taskIds = request.tasks().stream().map(Task::getId).collect(Collectors.toSet());
  }

  void run() {
    try {
      if (request.wantsLines()) {
        for (String serviceId : request.serviceIds()) {
          readOrExplain(serviceId);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (CancellationException e) {
      // The subscription has ended.
    } finally {
      receiver.done(keptUntil);
    }
  }

  private void readOrExplain(String serviceId) throws InterruptedException {
    try {
      read(serviceId);
    } catch (IOException e) {
      notice(serviceId, "the node cannot read the logs of its old tasks: " + Reason.of(e));
    }
  }

  private void read(String serviceId) throws IOException, InterruptedException {
    // The engine comes first: if the node removes a container meanwhile, the archive has its log.
    Map<LogLoss, Instant> losses = new EnumMap<>(LogLoss.class);
    List<Task> withoutContainer = checkEngine(serviceId, losses);
    LogArchive.Contents contents = archive.contents(serviceId);
    boolean wholeService = request.selector().getServiceIdsList().contains(serviceId);
    List<LogSegment> segments = new ArrayList<>();
    for (LogSegment segment : contents.segments()) {
      boolean assigned = taskIds.contains(segment.taskId());
      if (assigned) {
        keptUntil.put(segment.taskId(), segment.newest());
      }
      boolean inPeriod = !segment.newest().isBefore(since) && !segment.oldest().isAfter(until);
      if (inPeriod && (wholeService || assigned)) {
        segments.add(segment);
      }
    }
    for (Task task : withoutContainer) {
      if (!keptUntil.containsKey(task.getId())) {
        add(losses, LogLoss.REMOVED, Durations.toJava(task.getStatus().getTimestamp()));
      }
    }
    if (wholeService) {
      contents.losses().forEach((loss, time) -> add(losses, loss, time));
    }
    send(serviceId, segments, losses);
  }

  private static void add(Map<LogLoss, Instant> losses, LogLoss loss, Instant time) {
    losses.merge(loss, time, (one, other) -> one.isAfter(other) ? one : other);
  }

  /** Adds the lines that the engine has rotated away, and returns the tasks that it has lost. */
  private List<Task> checkEngine(String serviceId, Map<LogLoss, Instant> losses)
      throws InterruptedException {
    List<Task> withoutContainer = new ArrayList<>();
    for (Task task : request.tasks()) {
      if (engineFailed
          || !task.getServiceId().equals(serviceId)
          || !LogKeepingEngine.mayHaveLog(task)) {
        continue;
      }
      try {
        LogCondition condition = engine.condition(task, ENGINE_TIMEOUT);
        if (condition == LogCondition.REMOVED) {
          withoutContainer.add(task);
        } else if (condition == LogCondition.ROTATED && options.tail() < 0) {
          engine.start(task).ifPresent(start -> add(losses, LogLoss.ROTATED, start));
        }
      } catch (IOException e) {
        engineFailed = true; // Reading the task's own log reports the error.
      }
    }
    return withoutContainer;
  }

  private void send(String serviceId, List<LogSegment> segments, Map<LogLoss, Instant> losses)
      throws InterruptedException {
    int first = options.tail() < 0 ? 0 : startOfTail(serviceId, segments);
    boolean fullTail = options.tail() >= 0 && counted >= options.tail();
    Instant start = fullTail ? segments.get(first).oldest() : since;
    for (Map.Entry<LogLoss, Instant> loss : losses.entrySet()) {
      if (!loss.getValue().isBefore(start)) {
        notice(serviceId, loss.getKey().describe(loss.getValue()));
      }
    }
    long surplus = fullTail ? counted - options.tail() : 0;
    counted = 0;
    Set<String> problems = new LinkedHashSet<>();
    for (LogSegment segment : segments.subList(first, segments.size())) {
      Optional<String> problem =
          forEachLine(
              serviceId,
              segment,
              (task, line) -> {
                if (counted++ >= surplus) {
                  receiver.send(withContext(serviceId, task, line), Optional.of(task));
                }
              });
      if (problem.isPresent() && problems.add(problem.get())) {
        notice(serviceId, problem.get());
      }
    }
  }

  /**
   * Returns the index of the first segment that the tail needs, and counts the lines from there.
   */
  private int startOfTail(String serviceId, List<LogSegment> segments) throws InterruptedException {
    counted = 0;
    int first = segments.size();
    while (first > 0 && counted < options.tail()) {
      var _ = forEachLine(serviceId, segments.get(--first), (_, _) -> counted++);
    }
    return first;
  }

  /** Visits the requested lines of a segment, and returns why it could not read them all. */
  private Optional<String> forEachLine(String serviceId, LogSegment segment, LineHandler handler)
      throws InterruptedException {
    ExtensionRegistryLite none = ExtensionRegistryLite.getEmptyRegistry();
    try (InputStream file = archive.open(serviceId, segment);
        InputStream plain = new GZIPInputStream(file, 8192)) {
      CodedInputStream in = CodedInputStream.newInstance(plain);
      LoggedTask task = in.readMessage(LoggedTask.parser(), none);
      while (!in.isAtEnd()) {
        if (receiver.isCancelled()) {
          throw new CancellationException();
        }
        LogMessage line = in.readMessage(LogMessage.parser(), none);
        if (isWanted(line)) {
          handler.accept(task, line);
        }
      }
      return Optional.empty();
    } catch (NoSuchFileException e) {
      return Optional.of("the node deleted old lines while they were being read");
    } catch (IOException e) {
      return Optional.of("a log file on the node is damaged or unreadable");
    }
  }

  private boolean isWanted(LogMessage line) {
    Instant time = Durations.toJava(line.getTimestamp());
    return (line.getStream() == LogStream.LOG_STREAM_STDERR ? options.stderr() : options.stdout())
        && !time.isBefore(since)
        && !time.isAfter(until);
  }

  private LogMessage withContext(String serviceId, LoggedTask task, LogMessage line) {
    return line.toBuilder()
        .setContext(context(serviceId).setTaskId(task.getId()).setSlot(task.getSlot()))
        .build();
  }

  private void notice(String serviceId, String why) throws InterruptedException {
    LogMessage notice = LogGap.notice(why, Durations.toWire(since), options);
    receiver.send(notice.toBuilder().setContext(context(serviceId)).build(), Optional.empty());
  }

  private LogContext.Builder context(String serviceId) {
    return LogContext.newBuilder().setServiceId(serviceId).setNodeId(request.nodeId());
  }
}
