package dev.swarm.manager.dispatcher;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Promises;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.manager.dispatcher.AgentRequestException.Kind;
import dev.swarm.v1.AgentAnswer;
import dev.swarm.v1.AgentAnswerResponse;
import dev.swarm.v1.AgentRequest;
import docker.swarmkit.v1.SessionMessage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Sends requests from the leader to agents through their session streams, and matches the answers.
 * A pending request belongs to the agent's session, so no other node can answer it. Thread-safe; no
 * method blocks.
 */
public final class AgentRequests {
  private static final String OLDER = "an older version of Swarm";

  private final EventLoop events;
  private final AgentSessions sessions;
  private final Supplier<Snapshot> state;
  private final Promises promises = new Promises();
  private long lastId; // on the event loop

  AgentRequests(EventLoop events, AgentSessions sessions, Supplier<Snapshot> state) {
    this.events = events;
    this.sessions = sessions;
    this.state = state;
  }

  /**
   * Sends a request to the agent of {@code node}. The stage completes on the dispatcher's event
   * loop, or fails with an {@link AgentRequestException}. The caller must validate the answer,
   * because nodes are not trusted.
   */
  public <Q extends Message, R extends Message> CompletionStage<R> ask(
      NodeId node, AgentMethod<Q, R> method, Q request, Duration timeout) {
    CompletableFuture<AgentAnswer> answer = promises.open();
    AgentRequest.Builder message =
        AgentRequest.newBuilder().setMethod(method.name()).setPayload(request.toByteString());
    events.execute(() -> send(node, message, timeout, answer));
    return answer.thenCompose(received -> result(method, received));
  }

  private void send(
      NodeId node,
      AgentRequest.Builder request,
      Duration timeout,
      CompletableFuture<AgentAnswer> to) {
    AgentSession session = sessions.get(node);
    if (session == null) {
      to.completeExceptionally(notConnected());
      return;
    }
    Optional<AgentRequestException> obstacle = obstacle(session);
    if (obstacle.isPresent()) {
      to.completeExceptionally(obstacle.get());
      return;
    }
    long id = ++lastId;
    session.addRequest(id, to);
    Cancellable timer =
        events.schedule(
            timeout,
            () -> session.removeRequest(id).ifPresent(late -> late.completeExceptionally(late())));
    var _ = to.whenComplete((answer, error) -> timer.cancel());
    session.messages.next(
        SessionMessage.newBuilder().setSessionId(session.id).setRequest(request.setId(id)).build());
  }

  private Optional<AgentRequestException> obstacle(AgentSession session) {
    Snapshot now = state.get();
    if (!session.acceptsRequests
        || now.nodes().find(session.node).filter(Node::runsSupportedDaemon).isEmpty()) {
      return Optional.of(
          session.isNative
              ? olderNode()
              : new AgentRequestException(Kind.DOCKER_ENGINE, "the node runs Docker Engine"));
    }
    // An older follower would deliver the request, but might not forward the answer.
    return now.nodes()
        .find(session.relay)
        .filter(AgentRequests::isOlder)
        .map(relay ->
            new AgentRequestException(
                Kind.OLDER_VERSION,
                "the node is connected through manager %s, which runs %s"
                    .formatted(relay.name(), OLDER)));
  }

  private static boolean isOlder(Node manager) {
    return !manager.hostname().isEmpty() && !manager.runsSupportedDaemon();
  }

  /** Completes the request that {@code node} answers. */
  public CompletionStage<AgentAnswerResponse> answer(NodeId node, AgentAnswer answer) {
    CompletableFuture<AgentAnswerResponse> response = promises.open();
    events.execute(() -> {
      Optional<CompletableFuture<AgentAnswer>> pending =
          Optional.ofNullable(sessions.get(node, answer.getSessionId()))
              .flatMap(session -> session.removeRequest(answer.getRequestId()));
      if (pending.isPresent()) {
        pending.get().complete(answer);
        response.complete(AgentAnswerResponse.getDefaultInstance());
      } else {
        response.completeExceptionally(
            new RejectedException(
                Rejection.notFound("the leader is not waiting for this answer from this node")));
      }
    });
    return response;
  }

  private static <R extends Message> CompletionStage<R> result(
      AgentMethod<?, R> method, AgentAnswer answer) {
    try {
      return switch (answer.getResultCase()) {
        case PAYLOAD ->
            CompletableFuture.completedFuture(method.answers().parseFrom(answer.getPayload()));
        case ERROR -> failed(answer.getError());
        case UNKNOWN_METHOD -> CompletableFuture.failedFuture(olderNode());
        case RESULT_NOT_SET -> failed("the node sent an empty answer");
      };
    } catch (InvalidProtocolBufferException e) {
      return failed("the node sent a malformed answer");
    }
  }

  private static <R> CompletionStage<R> failed(String why) {
    return CompletableFuture.failedFuture(new AgentRequestException(Kind.FAILED, why));
  }

  private static AgentRequestException olderNode() {
    return new AgentRequestException(Kind.OLDER_VERSION, "the node runs " + OLDER);
  }

  private static AgentRequestException late() {
    return new AgentRequestException(Kind.TIMEOUT, "the node did not answer in time");
  }

  static AgentRequestException notConnected() {
    return new AgentRequestException(Kind.NOT_CONNECTED, "the node is not connected to the leader");
  }

  /** Fails all pending and later requests. */
  void close() {
    promises.close(notConnected());
  }
}
