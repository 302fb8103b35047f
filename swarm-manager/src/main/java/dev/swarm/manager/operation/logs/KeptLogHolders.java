package dev.swarm.manager.operation.logs;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.wire.KeptLogs;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.dispatcher.AgentRequestException;
import dev.swarm.v1.SyncKeptLogsRequest;
import dev.swarm.v1.SyncKeptLogsResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which nodes keep logs of which services, and has nodes delete the logs of removed
 * services. Every manager sees the tasks that leave the history, so a new leader also knows the
 * holders that are Down. A node reports the rest when it connects. Confined to the log broker's
 * event loop.
 */
final class KeptLogHolders {
  private static final Duration RETRY_AFTER = Duration.ofSeconds(30);
  private static final int REMOVALS_PER_REQUEST_MAX = 500;

  interface Agents {
    CompletionStage<SyncKeptLogsResponse> sync(NodeId node, SyncKeptLogsRequest request);
  }

  private static final class Holder {
    /** For each service, a time that none of its kept lines is later than. */
    final Map<ServiceId, Instant> services = new HashMap<>();

    boolean reported;
    boolean keepsNothing;
  }

  /** A node's connection to this leader. It has at most one open request. */
  private static final class Connection {
    final Set<String> removals = new TreeSet<>();
    boolean busy;
  }

  private final EventLoop loop;
  private final Clock clock;
  private final Supplier<Snapshot> snapshots;
  private final Agents agents;
  private final Map<NodeId, Holder> holders = new TreeMap<>();
  private final Map<NodeId, Connection> connections = new HashMap<>();

  /** This manager has seen every commit since then. */
  private Instant watchedSince;

  KeptLogHolders(EventLoop loop, Clock clock, Supplier<Snapshot> snapshots, Agents agents) {
    this.loop = loop;
    this.clock = clock;
    this.snapshots = snapshots;
    this.agents = agents;
    watchedSince = clock.now();
  }

  /** Returns the nodes that may keep lines of the services from {@code since} on. */
  Set<NodeId> of(List<String> serviceIds, Instant since) {
    Snapshot state = snapshots.get();
    List<Service> services =
        serviceIds.stream()
            .flatMap(id -> state.services().find(new ServiceId(id)).stream())
            .toList();
    Set<NodeId> nodes = new TreeSet<>();
    for (Node node : state.nodes().values()) {
      if (canKeep(node) && services.stream().anyMatch(service -> mayHold(node, service, since))) {
        nodes.add(node.id());
      }
    }
    return nodes;
  }

  private static boolean canKeep(Node node) {
    return ClusterFeature.KEPT_LOGS.isIn(node.description().getFeatureLevel());
  }

  private boolean mayHold(Node node, Service service, Instant since) {
    Holder holder = holder(node.id());
    if (holder.keepsNothing) {
      return false;
    }
    // Asking a node that is Down fails the request. Another node's clock may be ahead.
    Instant start = node.isDown() ? since : clock.now().minus(KeptLogs.RETENTION);
    if (holder.services.getOrDefault(service.id(), Instant.MIN).isAfter(start)) {
      return true;
    }
    boolean wasDownEarlier = node.isDown() && node.status().since().isBefore(watchedSince);
    Instant unseenUntil = wasDownEarlier ? node.status().since() : watchedSince;
    return !holder.reported
        && unseenUntil.isAfter(start)
        && unseenUntil.isAfter(service.meta().createdAt());
  }

  /** Called when this manager has skipped commits. */
  void restored() {
    watchedSince = clock.now();
    holders.clear();
    List.copyOf(connections.keySet()).forEach(this::connected);
  }

  static boolean concerns(Delta delta) {
    return delta.tasks().stream().anyMatch(changed -> changed.after().isEmpty())
        || delta.services().stream().anyMatch(changed -> changed.after().isEmpty())
        || delta.nodes().stream().anyMatch(changed -> changed.after().isEmpty());
  }

  void committed(Delta delta) {
    Snapshot state = snapshots.get();
    Set<NodeId> affected = new TreeSet<>();
    for (Delta.Changed<Task> changed : delta.tasks()) {
      Task task = changed.latest();
      if (changed.after().isEmpty()
          && state.nodes().find(task.node()).filter(KeptLogHolders::canKeep).isPresent()) {
        record(task.node(), task.serviceId(), state);
        affected.add(task.node());
      }
    }
    for (Delta.Changed<Service> changed : delta.services()) {
      if (changed.after().isEmpty()) {
        affected.addAll(forget(changed.latest().id()));
      }
    }
    for (Delta.Changed<Node> changed : delta.nodes()) {
      if (changed.after().isEmpty()) {
        holders.remove(changed.latest().id());
      }
    }
    affected.forEach(this::sendRemovals);
  }

  /** Notes that the node has logs of the service, which may have been removed. */
  private void record(NodeId node, ServiceId service, Snapshot state) {
    if (state.services().contains(service)) {
      holder(node).services.put(service, clock.now());
    } else {
      queueRemoval(node, service);
    }
  }

  private List<NodeId> forget(ServiceId service) {
    List<NodeId> nodes = new ArrayList<>();
    holders.forEach((node, holder) -> {
      if (holder.services.remove(service) != null) {
        queueRemoval(node, service);
        nodes.add(node);
      }
    });
    return nodes;
  }

  /** A node without a connection will report the service when it returns. */
  private void queueRemoval(NodeId node, ServiceId service) {
    Connection connection = connections.get(node);
    if (connection != null) {
      connection.removals.add(service.value());
    }
  }

  void connected(NodeId node) {
    Connection connection = new Connection();
    connections.put(node, connection);
    ask(node, connection, List.of());
  }

  void disconnected(NodeId node) {
    connections.remove(node);
  }

  private void sendRemovals(NodeId node) {
    Connection connection = connections.get(node);
    if (connection != null && !connection.busy && !connection.removals.isEmpty()) {
      ask(node, connection, connection.removals.stream().limit(REMOVALS_PER_REQUEST_MAX).toList());
    }
  }

  private void ask(NodeId node, Connection connection, List<String> removed) {
    if (connections.get(node) != connection) {
      return;
    }
    connection.busy = true;
    var _ =
        agents
            .sync(node, SyncKeptLogsRequest.newBuilder().addAllRemovedServiceIds(removed).build())
            .whenComplete((answer, failure) ->
                loop.execute(() -> answered(node, connection, removed, answer, failure)));
  }

  private void answered(
      NodeId node,
      Connection connection,
      List<String> removed,
      @Nullable SyncKeptLogsResponse answer,
      @Nullable Throwable failure) {
    if (connections.get(node) != connection) {
      return;
    }
    Holder holder = holder(node);
    holder.keepsNothing = isUnsupported(failure);
    if (holder.keepsNothing) {
      disconnected(node);
      return;
    }
    if (answer == null) {
      loop.schedulePoll(RETRY_AFTER, () -> ask(node, connection, removed));
      return;
    }
    // Only the first answer counts, so that no node can keep the leader asking.
    if (removed.isEmpty()) {
      holder.reported = true;
      Snapshot state = snapshots.get();
      answer.getServiceIdsList().stream()
          .filter(id -> !id.isBlank())
          .forEach(id -> record(node, new ServiceId(id), state));
    }
    removed.forEach(connection.removals::remove);
    connection.busy = false;
    sendRemovals(node);
  }

  private static boolean isUnsupported(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof AgentRequestException e
        && (e.kind() == AgentRequestException.Kind.DOCKER_ENGINE
            || e.kind() == AgentRequestException.Kind.OLDER_VERSION);
  }

  private Holder holder(NodeId node) {
    return holders.computeIfAbsent(node, _ -> new Holder());
  }
}
