package dev.swarm.worker.agent.session;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.v1.AgentAnswer;
import dev.swarm.v1.AgentRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches the leader's requests to their handlers and sends the answers. Handlers are registered
 * before the agent starts. They are called on the event loop, and must not block.
 */
public final class RequestHandlers {
  private interface Handler {
    CompletionStage<? extends Message> handle(AgentLink link, ByteString payload)
        throws InvalidProtocolBufferException;
  }

  private final Map<String, Handler> handlers = new HashMap<>();

  /** Adds a handler. If its stage fails, the leader receives the exception's message. */
  public <Q extends Message, R extends Message> void register(
      AgentMethod<Q, R> method, Function<Q, CompletionStage<R>> handler) {
    registerWithLink(method, (link, request) -> handler.apply(request));
  }

  /** Adds a handler that also needs the connection on which the request arrived. */
  public <Q extends Message, R extends Message> void registerWithLink(
      AgentMethod<Q, R> method, BiFunction<AgentLink, Q, CompletionStage<R>> handler) {
    handlers.put(
        method.name(),
        (link, payload) -> handler.apply(link, method.requests().parseFrom(payload)));
  }

  /** Handles a request. A lost answer is not sent again; the leader's request then times out. */
  public void handle(AgentLink link, String sessionId, AgentRequest request) {
    AgentAnswer.Builder answer =
        AgentAnswer.newBuilder().setSessionId(sessionId).setRequestId(request.getId());
    Handler handler = handlers.get(request.getMethod());
    if (handler == null) {
      var _ = link.answer(answer.setUnknownMethod(true).build());
      return;
    }
    var _ =
        run(handler, link, request)
            .handle((result, failure) -> complete(answer, result, failure))
            .thenCompose(link::answer);
  }

  private static CompletionStage<? extends Message> run(
      Handler handler, AgentLink link, AgentRequest request) {
    try {
      return handler.handle(link, request.getPayload());
    } catch (InvalidProtocolBufferException | RuntimeException e) {
      // A failed request must not end the agent's session.
      return CompletableFuture.failedFuture(e);
    }
  }

  private static AgentAnswer complete(
      AgentAnswer.Builder answer, @Nullable Message result, @Nullable Throwable failure) {
    if (result == null) {
      String why = failure == null ? "the node has no answer" : Reason.of(failure);
      answer.setError(Excerpt.of(why, AgentMethod.ERROR_BYTES_MAX));
    } else if (result.getSerializedSize() > AgentMethod.ANSWER_BYTES_MAX) {
      answer.setError("the node's answer is larger than the limit of 1 MiB");
    } else {
      answer.setPayload(result.toByteString());
    }
    return answer.build();
  }
}
