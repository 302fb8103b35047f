package dev.swarm.manager.operation.logs;

import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.wire.KeptLogs;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.SubscriptionMessage;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tracks clients' service log streams, and asks the connected agents for the logs that each stream
 * needs. Confined to the log broker's event loop.
 */
final class SubscriptionRegistry {
  private final KeptLogHolders holders;
  private final IdSource ids;
  private final Supplier<Snapshot> snapshots;
  private final Set<ClientLogSubscription> subscriptions = new LinkedHashSet<>();
  private final Map<String, NodeLogRequest> asked = new HashMap<>();
  private final Map<NodeId, StreamReceiver<SubscriptionMessage>> listeners = new HashMap<>();

  final AtomicInteger subscribed = new AtomicInteger();

  SubscriptionRegistry(IdSource ids, Supplier<Snapshot> snapshots, KeptLogHolders holders) {
    this.holders = holders;
    this.ids = ids;
    this.snapshots = snapshots;
  }

  // Clients.

  void open(ClientLogSubscription clientLogSubscription) {
    if (clientLogSubscription.isOver()) {
      subscribed.decrementAndGet(); // cancelled before it was opened
      return;
    }
    Snapshot state = snapshots.get();
    Set<NodeId> nodes = clientLogSubscription.match(state);
    if (clientLogSubscription.wantsKeptLines()) {
      nodes.addAll(
          holders.of(
              clientLogSubscription.selector.getServiceIdsList(),
              KeptLogs.periodStart(clientLogSubscription.options, clientLogSubscription.openedAt)));
      clientLogSubscription.noticeKnownGaps(state, nodes);
    }
    for (NodeId node : nodes) {
      join(clientLogSubscription, node);
    }
    subscriptions.add(clientLogSubscription);
    endIfDone(clientLogSubscription);
  }

  /** Removes a subscription and cancels its open requests to agents. */
  void close(ClientLogSubscription clientLogSubscription) {
    if (!subscriptions.remove(clientLogSubscription)) {
      return;
    }
    subscribed.decrementAndGet();
    for (NodeLogRequest part : clientLogSubscription.parts.values()) {
      if (asked.remove(part.id, part)) {
        send(part, part.close());
      }
    }
  }

  void closeAll(String cause) {
    for (ClientLogSubscription clientLogSubscription : List.copyOf(subscriptions)) {
      close(clientLogSubscription);
      clientLogSubscription.abort(cause);
    }
    List<StreamReceiver<SubscriptionMessage>> open = List.copyOf(listeners.values());
    listeners.keySet().forEach(holders::disconnected);
    listeners.clear();
    open.forEach(listener -> listener.closed(cause));
  }

  private void endIfDone(ClientLogSubscription clientLogSubscription) {
    boolean done =
        clientLogSubscription.parts.values().stream()
            .allMatch(s -> s.state == NodeLogRequest.State.DONE);
    // The subscription is not in the set while open() is still adding nodes.
    if (done
        && !clientLogSubscription.isFollowing()
        && subscriptions.contains(clientLogSubscription)) {
      close(clientLogSubscription);
      clientLogSubscription.end();
    }
  }

  // Nodes.

  void listen(NodeId node, StreamReceiver<SubscriptionMessage> receiver) {
    StreamReceiver<SubscriptionMessage> old = listeners.put(node, receiver);
    if (old != null) {
      lost(node);
      old.closed(
          "node "
              + node
              + " opened a newer stream for service log requests, which replaces this stream");
    }
    partsOf(node).filter(part -> part.subscription.isFollowing()).forEach(this::ask);
    holders.connected(node);
  }

  void unlisten(NodeId node, StreamReceiver<SubscriptionMessage> receiver) {
    if (listeners.remove(node, receiver)) {
      holders.disconnected(node);
      lost(node);
    }
  }

  private void lost(NodeId node) {
    Optional<String> problem = Optional.of("node " + node + " disconnected unexpectedly");
    partsOf(node).filter(part -> isCurrent(part.id, part)).forEach(s -> done(s, problem));
  }

  private void join(ClientLogSubscription clientLogSubscription, NodeId node) {
    if (!clientLogSubscription.parts.containsKey(node)) {
      NodeLogRequest part = new NodeLogRequest(clientLogSubscription, node);
      clientLogSubscription.parts.put(node, part);
      ask(part);
    }
  }

  private void ask(NodeLogRequest part) {
    boolean down = snapshots.get().nodes().find(part.node).map(Node::isDown).orElse(true);
    if (down || !listeners.containsKey(part.node)) {
      unavailable(part);
      return;
    }
    if (!part.id.isEmpty()) {
      send(part, part.close()); // the agent may still serve the request of an earlier connection
    }
    SubscriptionMessage request = part.ask(ids.next());
    asked.put(part.id, part);
    send(part, request);
  }

  private void send(NodeLogRequest part, SubscriptionMessage message) {
    StreamReceiver<SubscriptionMessage> listener = listeners.get(part.node);
    if (listener != null) {
      listener.next(message);
    }
  }

  private void unavailable(NodeLogRequest part) {
    String problem = "node " + part.node + " is not available";
    if (part.subscription.isFollowing()) {
      part.subscription.problem(problem); // the node may reconnect
    } else {
      done(part, Optional.of(problem));
    }
  }

  // Publications.

  Optional<NodeLogRequest> find(String id) {
    return Optional.ofNullable(asked.get(id));
  }

  boolean isCurrent(String id, NodeLogRequest part) {
    return asked.get(id) == part;
  }

  void done(NodeLogRequest part, Optional<String> problem) {
    asked.remove(part.id, part);
    part.state = NodeLogRequest.State.DONE;
    problem.ifPresent(part.subscription::problem);
    endIfDone(part.subscription);
  }

  // The cluster.

  void committed(Delta delta) {
    delta.tasks().forEach(this::taskChanged);
    delta.nodes().forEach(this::nodeChanged);
  }

  private void taskChanged(Delta.Changed<Task> changed) {
    Task task = changed.latest();
    boolean sameNode =
        changed.before().map(before -> before.node().equals(task.node())).orElse(false);
    if (sameNode && !task.node().isNone()) {
      return;
    }
    for (ClientLogSubscription clientLogSubscription : List.copyOf(subscriptions)) {
      if (clientLogSubscription.isFollowing() && clientLogSubscription.selects(task)) {
        if (changed.after().isEmpty()) {
          clientLogSubscription.forget(task);
        } else {
          clientLogSubscription.nodeOf(task).ifPresent(node -> join(clientLogSubscription, node));
        }
      }
    }
  }

  private void nodeChanged(Delta.Changed<Node> changed) {
    boolean up = changed.after().map(node -> !node.isDown()).orElse(false);
    boolean wasUp = changed.before().map(node -> !node.isDown()).orElse(false);
    Stream<NodeLogRequest> parts = up == wasUp ? Stream.empty() : partsOf(changed.latest().id());
    if (up) {
      parts
          .filter(
              part -> part.subscription.isFollowing() && part.state != NodeLogRequest.State.ASKED)
          .forEach(this::ask);
    } else {
      parts.forEach(this::wentDown);
    }
  }

  private void wentDown(NodeLogRequest part) {
    part.subscription.noticeDown(part.node);
    if (part.state == NodeLogRequest.State.ASKED) {
      unavailable(part);
    }
  }

  private Stream<NodeLogRequest> partsOf(NodeId node) {
    return List.copyOf(subscriptions).stream()
        .flatMap(clientLogSubscription ->
            Optional.ofNullable(clientLogSubscription.parts.get(node)).stream());
  }
}
