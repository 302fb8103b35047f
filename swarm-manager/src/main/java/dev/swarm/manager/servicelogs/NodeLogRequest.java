package dev.swarm.manager.servicelogs;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.spec.Durations;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.SubscriptionMessage;
import java.time.Instant;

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

  /** The timestamp of the node's newest log line, or {@link Instant#MIN}. */
  Instant newest = Instant.MIN;

  NodeLogRequest(ClientLogSubscription clientLogSubscription, NodeId node) {
    this.subscription = clientLogSubscription;
    this.node = node;
  }

  void saw(LogMessage message) {
    Instant at = Durations.toJava(message.getTimestamp());
    if (at.isAfter(newest)) {
      newest = at;
    }
  }

  /**
   * Builds the request to the agent. A repeated request starts after the newest log line received.
   */
  SubscriptionMessage ask() {
    LogSubscriptionOptions options = subscription.options;
    if (newest.isAfter(Instant.MIN)) {
      options =
          options.toBuilder().setSince(Durations.toWire(newest.plusNanos(1))).clearTail().build();
    }
    return message(options).build();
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
