package dev.swarm.manager.operation.logs;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.Kind;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.PublishLogsMessage;
import docker.swarmkit.v1.SubscribeLogsMessage;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Receives an agent's log messages from one {@code PublishLogs} call. A sender that waits for
 * {@link #ready} has at most one message in flight; a flooding sender is rejected. Thread-safe.
 */
public final class Publication implements AgentLink.LogPublication {
  private static final int IN_FLIGHT_MAX = 64;
  private static final Rejection OVER =
      Rejection.notFound("the service log subscription has ended");

  private final EventLoop loop;
  private final SubscriptionRegistry registry;
  private final NodeId node;
  private volatile Runnable changed;
  private final AtomicInteger inFlight = new AtomicInteger();
  private volatile boolean paused;
  private volatile boolean ended;
  private volatile Optional<Rejection> refusal = Optional.empty();

  // Event loop only: the subscription and its ID, set by the first message.
  private Optional<NodeLogRequest> part = Optional.empty();
  private String id = "";

  Publication(EventLoop loop, SubscriptionRegistry registry, NodeId node, Runnable changed) {
    this.loop = loop;
    this.registry = registry;
    this.node = node;
    this.changed = changed;
  }

  @Override
  public boolean ready() {
    return !ended && !paused && inFlight.get() == 0;
  }

  @Override
  public void whenReady(Runnable listener) {
    changed = listener;
  }

  @Override
  public void send(PublishLogsMessage message) {
    if (ended) {
      return;
    }
    if (inFlight.incrementAndGet() > IN_FLIGHT_MAX) {
      loop.execute(() ->
          refuse(
              new Rejection(
                  Kind.UNAVAILABLE,
                  "the node sends service logs faster than the manager can forward them to the"
                      + " client")));
      return;
    }
    loop.execute(() -> taken(!ended && take(message)));
  }

  @Override
  public boolean ended() {
    return ended;
  }

  /** Returns the error with which the manager ended the call; empty for a normal end. */
  public Optional<Rejection> refusal() {
    return refusal;
  }

  @Override
  public void complete() {
    loop.execute(() -> finish(Optional.empty()));
  }

  public void abort() {
    loop.execute(() -> finish(Optional.of("node " + node + " disconnected unexpectedly")));
  }

  private void finish(Optional<String> problem) {
    if (!ended) {
      part.filter(s -> registry.isCurrent(id, s)).ifPresent(s -> registry.done(s, problem));
      end(Optional.empty());
    }
  }

  /** Handles a message and returns whether the sender must pause. */
  private boolean take(PublishLogsMessage message) {
    String claimed = message.getSubscriptionId();
    if (claimed.isEmpty()) {
      return refuse(Rejection.invalid("missing subscription ID"));
    }
    if (part.isEmpty()) {
      part = registry.find(claimed).filter(s -> s.node.equals(node));
      id = claimed;
    }
    if (part.isEmpty()) {
      return refuse(Rejection.notFound("unknown subscription ID"));
    }
    if (!id.equals(claimed)) {
      return refuse(Rejection.invalid("different subscription IDs in the same session"));
    }
    NodeLogRequest nodeRequest = part.get();
    if (!registry.isCurrent(id, nodeRequest)) {
      return refuse(OVER);
    }
    if (message.getClose()) {
      finish(Optional.empty());
      return false;
    }
    return take(nodeRequest, message);
  }

  private boolean take(NodeLogRequest nodeRequest, PublishLogsMessage message) {
    for (LogMessage line : message.getMessagesList()) {
      if (!line.getContext().getNodeId().equals(node.value())) {
        registry.done(nodeRequest, Optional.of("node " + node + " published logs of another node"));
        return refuse(
            new Rejection(Kind.PERMISSION_DENIED, "a node cannot publish logs of another node"));
      }
    }
    SubscribeLogsMessage.Builder fresh =
        SubscribeLogsMessage.newBuilder().addAllTasks(message.getTasksList());
    for (LogMessage line : message.getMessagesList()) {
      if (nodeRequest.cursor.advance(line) && nodeRequest.subscription.accept(line)) {
        fresh.addMessages(nodeRequest.subscription.forClient(line));
      }
    }
    ClientLogSubscription clientLogSubscription = nodeRequest.subscription;
    if (fresh.getMessagesCount() > 0 && !clientLogSubscription.offer(nodeRequest, fresh.build())) {
      registry.close(clientLogSubscription);
      clientLogSubscription.abort(
          "the log stream was closed because the client reads too slowly and node "
              + node
              + " did not pause: request the logs again");
      return refuse(OVER);
    }
    if (clientLogSubscription.isFull()) {
      clientLogSubscription.pause(this);
      return true;
    }
    return false;
  }

  private void taken(boolean pause) {
    paused = pause;
    if (inFlight.decrementAndGet() == 0 && !pause && !ended) {
      changed.run();
    }
  }

  /** Lets a paused agent send logs again, once the client's buffer has drained. Event loop only. */
  void wake() {
    if (paused) {
      paused = false;
      if (!ended && inFlight.get() == 0) {
        changed.run();
      }
    }
  }

  private boolean refuse(Rejection why) {
    end(Optional.of(why));
    return false;
  }

  private void end(Optional<Rejection> why) {
    if (!ended) {
      refusal = why;
      ended = true;
      changed.run();
    }
  }
}
