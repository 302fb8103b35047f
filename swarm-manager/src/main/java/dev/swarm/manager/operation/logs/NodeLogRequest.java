package dev.swarm.manager.operation.logs;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.LogCursor;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.SubscriptionMessage;

/**
 * The manager's request to one node for its part of a client's service logs. Each attempt gets a
 * new ID, because an agent ignores IDs that it has seen. Other nodes cannot guess the ID.
 */
final class NodeLogRequest {
  enum State {
    /** The node is unavailable and has not been asked. */
    AWAY,
    ASKED,
    DONE
  }

  final ClientLogSubscription subscription;
  final NodeId node;
  State state = State.AWAY;
  String id = "";

  /** The size of the node's messages that the client has not received yet. */
  long queuedBytes;

  final LogCursor cursor;

  NodeLogRequest(ClientLogSubscription clientLogSubscription, NodeId node) {
    this.subscription = clientLogSubscription;
    this.node = node;
    this.cursor = new LogCursor(subscription.options, subscription.openedAt);
  }

  /** Builds the next request to the agent. A repeated request continues the earlier ones. */
  SubscriptionMessage ask(String newId) {
    LogSubscriptionOptions options = id.isEmpty() ? subscription.options : cursor.resume();
    id = newId;
    state = State.ASKED;
    return message(options).setKept(options.getKept()).build();
  }

  SubscriptionMessage close() {
    return message(subscription.options).setClose(true).build();
  }

  // Always set the selector and options: Docker Engine reads them without a nil check.
  private SubscriptionMessage.Builder message(LogSubscriptionOptions options) {
    return SubscriptionMessage.newBuilder()
        .setId(id)
        .setSelector(subscription.selector)
        .setOptions(options);
  }
}
