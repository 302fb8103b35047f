package dev.swarm.manager.operation.logs;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.WireMarker;
import dev.swarm.core.model.spec.AccessLogLine;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.KeptLogs;
import dev.swarm.core.model.wire.LogCursor;
import dev.swarm.core.model.wire.LogSearch;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.LogContext;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogStream;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.SubscribeLogsMessage;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * One client's service log stream: the nodes asked for logs, and the messages not yet delivered.
 * Confined to the log broker's event loop.
 */
final class ClientLogSubscription {
  /**
   * Agents are paused while this many bytes are buffered. The buffer can exceed it by one message
   * per node, because an agent is paused after its message has arrived.
   */
  static final int BUFFERED_BYTES_HIGH = 256 << 10;

  /**
   * The buffered bytes of one node at which the client's stream is closed. Only an agent that
   * ignores backpressure sends more.
   */
  static final int NODE_BYTES_MAX = 4 << 20;

  private static final long TAIL_NONE = -1;
  private static final int REASONS_MAX = 20;
  private static final String INCOMPLETE =
      WireMarker.INCOMPLETE_LOGS.text()
          + ". some logs could not be retrieved for the following reasons: ";

  final LogSelector selector;
  final LogSubscriptionOptions options;
  final Instant openedAt;
  final SortedMap<NodeId, NodeLogRequest> parts = new TreeMap<>();
  private final ServiceLogReader reader;
  private final LogSearch search;
  private final Set<String> requestedServices;
  private final Set<String> services;
  private final Set<String> tasks;
  private final TreeSet<TaskId> unscheduled = new TreeSet<>();
  private final Set<String> problems = new LinkedHashSet<>();
  private final Deque<Queued> queue = new ArrayDeque<>();
  private final List<Publication> paused = new ArrayList<>();
  private long queuedBytes;
  private Optional<String> ending = Optional.empty();
  private boolean closed;

  private record Queued(NodeLogRequest from, SubscribeLogsMessage message) {}

  /** Agents get {@code selector}, which differs from {@code requested} for an access log. */
  ClientLogSubscription(
      LogSelector requested,
      LogSelector selector,
      LogSubscriptionOptions options,
      Instant openedAt,
      ServiceLogReader reader) {
    this.selector = selector;
    this.options = options;
    this.openedAt = openedAt;
    this.reader = reader;
    search = new LogSearch(options.getSearch());
    requestedServices = new HashSet<>(requested.getServiceIdsList());
    services = new HashSet<>(selector.getServiceIdsList());
    tasks = new HashSet<>(selector.getTaskIdsList());
  }

  boolean isFollowing() {
    return options.getFollow();
  }

  boolean wantsKeptLines() {
    return options.getKept() && options.getTail() != TAIL_NONE;
  }

  /** Tells the client of the missing lines that neither a node nor the stream's end will report. */
  void noticeKnownGaps(Snapshot state, Set<NodeId> nodes) {
    if (requestedServices.isEmpty()) {
      return;
    }
    if (isFollowing()) {
      nodes.stream()
          .flatMap(id -> state.nodes().find(id).stream())
          .filter(Node::isDown)
          .limit(REASONS_MAX)
          .forEach(node -> noticeDown(node.id()));
      return;
    }
    Instant oldest = openedAt.minus(KeptLogs.RETENTION);
    if (options.hasSince() ? isBefore(options.getSince(), oldest) : endsBefore(oldest)) {
      String why = "the logs of old tasks are kept for " + KeptLogs.RETENTION.toHours() + " hours";
      requestedServices.stream()
          .sorted()
          .flatMap(id -> state.services().find(new ServiceId(id)).stream())
          .filter(service -> service.meta().createdAt().isBefore(oldest))
          .findFirst()
          .ifPresent(service -> notice(service.id().value(), NodeId.NONE, why));
    }
  }

  /** A followed log has no end at which it could name the node. */
  void noticeDown(NodeId node) {
    if (isFollowing() && options.getKept() && !requestedServices.isEmpty()) {
      notice(Collections.min(requestedServices), node, "the node is down");
    }
  }

  private boolean endsBefore(Instant time) {
    return options.hasUntil() && isBefore(options.getUntil(), time);
  }

  private static boolean isBefore(Timestamp given, Instant time) {
    // The client has computed "48h" a moment earlier.
    return Durations.toJava(given).isBefore(time.minusSeconds(60));
  }

  private void notice(String serviceId, NodeId node, String why) {
    boolean stderr =
        options.getStreamsCount() == 0
            || options.getStreamsList().contains(LogStream.LOG_STREAM_STDERR);
    LogMessage.Builder line =
        LogMessage.newBuilder()
            .setContext(LogContext.newBuilder().setServiceId(serviceId).setNodeId(node.value()))
            .setTimestamp(Durations.toWire(KeptLogs.periodStart(options, openedAt)))
            .setStream(stderr ? LogStream.LOG_STREAM_STDERR : LogStream.LOG_STREAM_STDOUT)
            .setData(ByteString.copyFromUtf8(LogCursor.GAP_PREFIX + why + ")\n"));
    var _ =
        offer(
            new NodeLogRequest(this, node),
            SubscribeLogsMessage.newBuilder().addMessages(line).build());
  }

  /** Whether the subscription needs no more logs from agents. */
  boolean isOver() {
    return ending.isPresent();
  }

  /** Whether the client gets the line. The proxy's output mixes the access logs of all services. */
  boolean accept(LogMessage line) {
    if (!search.passes(line)) {
      return false; // An older node ignores the search.
    }
    if (!options.getAccessLog()) {
      return true;
    }
    if (LogCursor.isGap(line)) {
      if (options.getKept()) {
        return true;
      }
      problem("node " + line.getContext().getNodeId() + " could not read all of the proxy's log");
    }
    return AccessLogLine.serviceId(line).filter(requestedServices::contains).isPresent();
  }

  /** Makes a notice about the proxy's log one about a requested service, for its deployers. */
  LogMessage forClient(LogMessage line) {
    if (!options.getAccessLog() || !LogCursor.isGap(line)) {
      return line;
    }
    LogContext.Builder origin =
        LogContext.newBuilder()
            .setServiceId(Collections.min(requestedServices))
            .setNodeId(line.getContext().getNodeId());
    return line.toBuilder().setContext(origin).build();
  }

  boolean selects(Task task) {
    return services.contains(task.serviceId().value()) || tasks.contains(task.id().value());
  }

  /**
   * Returns the nodes to ask for logs: those that the client named, and those that host the tasks
   * and services it named.
   */
  Set<NodeId> match(Snapshot snapshot) {
    Set<NodeId> nodes = new TreeSet<>();
    selector.getNodeIdsList().forEach(id -> nodes.add(new NodeId(id)));
    selector.getTaskIdsList().stream()
        .flatMap(id -> snapshot.tasks().find(new TaskId(id)).stream())
        .forEach(task -> nodeOf(task).ifPresent(nodes::add));
    selector.getServiceIdsList().stream()
        .flatMap(id -> tasksOf(snapshot, new ServiceId(id)))
        .filter(task -> isFollowing() || !task.state().isBefore(TaskState.STARTING))
        .forEach(task -> nodeOf(task).ifPresent(nodes::add));
    return nodes;
  }

  static Stream<Task> tasksOf(Snapshot snapshot, ServiceId service) {
    return snapshot.tasksOf(service).slots().stream()
        .flatMap(slot -> slot.tasks().stream())
        .flatMap(id -> snapshot.tasks().find(id).stream());
  }

  /**
   * Returns the task's node. A runnable task without one is remembered for the "incomplete log
   * stream" warning.
   */
  Optional<NodeId> nodeOf(Task task) {
    if (!task.node().isNone()) {
      unscheduled.remove(task.id());
      return Optional.of(task.node());
    }
    if (task.isRunnable()) {
      unscheduled.add(task.id());
    } else {
      unscheduled.remove(task.id());
    }
    return Optional.empty();
  }

  void forget(Task task) {
    unscheduled.remove(task.id());
  }

  void problem(String reason) {
    if (problems.size() < REASONS_MAX) {
      problems.add(reason);
    }
  }

  /** Buffers a message, unless its node has reached {@link #NODE_BYTES_MAX}. */
  boolean offer(NodeLogRequest from, SubscribeLogsMessage message) {
    if (from.queuedBytes >= NODE_BYTES_MAX) {
      return false;
    }
    queue.add(new Queued(from, message));
    queuedBytes += message.getSerializedSize();
    from.queuedBytes += message.getSerializedSize();
    drain();
    return true;
  }

  boolean isFull() {
    return queuedBytes >= BUFFERED_BYTES_HIGH;
  }

  /** Registers an agent's paused log upload, to resume when the buffer has half drained. */
  void pause(Publication publication) {
    paused.add(publication);
  }

  void drain() {
    while (!closed && reader.ready()) {
      Queued next = queue.poll();
      if (next == null) {
        break;
      }
      int bytes = next.message().getSerializedSize();
      queuedBytes -= bytes;
      next.from().queuedBytes -= bytes;
      reader.next(next.message());
    }
    if (queue.isEmpty() && isOver() && !closed) {
      closed = true;
      reader.closed(ending.orElse(""));
    }
    if (queuedBytes <= BUFFERED_BYTES_HIGH / 2) {
      List<Publication> woken = List.copyOf(paused);
      paused.clear();
      woken.forEach(Publication::wake);
    }
  }

  /** Ends the stream after the buffered messages are delivered. */
  void end() {
    end(incomplete());
  }

  private void end(String cause) {
    if (!isOver()) {
      ending = Optional.of(cause);
      drain();
    }
  }

  void abort(String cause) {
    drop();
    end(cause);
  }

  /** Discards the buffer without notifying the client, which has cancelled. */
  void abandon() {
    closed = true;
    drop();
    end("");
  }

  private void drop() {
    queue.clear();
    queuedBytes = 0;
  }

  private String incomplete() {
    List<String> reasons = new ArrayList<>(problems);
    unscheduled.stream()
        .limit(REASONS_MAX)
        .forEach(task -> reasons.add("task " + task + " has not been scheduled"));
    return reasons.isEmpty() ? "" : INCOMPLETE + String.join(", ", reasons);
  }
}
