package dev.swarm.cli.sim;

import com.google.protobuf.Message;
import dev.swarm.node.client.ApplicationCopy;
import dev.swarm.node.client.SwarmClient;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the real, blocking {@link SwarmClient} in virtual time, without a thread. A request ends the
 * client's method with an exception. When the reply has arrived, the method starts again, and gets
 * the earlier replies from a log.
 */
final class SimJavaClient extends Channel {
  private final SimClient client;
  private final BooleanSupplier alive;
  private final List<Reply> replies = new ArrayList<>();
  private int replayed;

  private record Reply(@Nullable Object message, Status status) {}

  private static final class Unanswered extends Error {
    private static final long serialVersionUID = 1;

    private final transient Supplier<CompletionStage<Reply>> request;

    Unanswered(Supplier<CompletionStage<Reply>> request) {
      super(null, null, false, false);
      this.request = request;
    }
  }

  /**
   * @param alive whether the client's process still runs; otherwise a method fails as UNAVAILABLE
   */
  SimJavaClient(SimClient client, BooleanSupplier alive) {
    this.client = client;
    this.alive = alive;
  }

  /** Returns the client of a node with this application version, or with none if it is zero. */
  SwarmClient swarm(long version) {
    return SwarmClient.of(version == 0 ? () -> this : new ApplicationCopy(version, () -> this))
        .withTimeout(Duration.ofDays(1))
        .withWarningListener(this::warn);
  }

  private void warn(String warning) {
    if (!client.simulation().hasBug(InjectedBug.APPLY_HIDES_DIFFERENCE)) {
      client.operation().warned(warning);
    }
  }

  /** Calls one method of the client, which must not sleep. */
  <T> CompletionStage<T> call(Supplier<T> method) {
    replies.clear();
    return replay(method);
  }

  private <T> CompletionStage<T> replay(Supplier<T> method) {
    if (!alive.getAsBoolean()) {
      return CompletableFuture.failedStage(Status.UNAVAILABLE.asRuntimeException());
    }
    replayed = 0;
    try {
      return CompletableFuture.completedStage(method.get());
    } catch (Unanswered unanswered) {
      return unanswered
          .request
          .get()
          .thenCompose(reply -> {
            // The client would retry in real time.
            if (SimClient.isTransient(reply.status())) {
              return client.pause().thenCompose(_ -> replay(method));
            }
            replies.add(reply);
            return replay(method);
          });
    } catch (RuntimeException thrown) {
      return CompletableFuture.failedStage(thrown);
    }
  }

  @Override
  public String authority() {
    return "simulation";
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    return new Call<>(method);
  }

  private final class Call<Q, R> extends ClientCall<Q, R> {
    private final MethodDescriptor<Q, R> method;
    private @Nullable Listener<R> listener;

    Call(MethodDescriptor<Q, R> method) {
      this.method = method;
    }

    @Override
    public void start(Listener<R> responses, Metadata headers) {
      listener = responses;
    }

    @Override
    public void sendMessage(Q request) {
      if (replayed == replies.size()) {
        throw new Unanswered(() -> send(request));
      }
    }

    private CompletionStage<Reply> send(Q request) {
      return client
          .send(method, request)
          .handle((reply, error) -> {
            if (error != null) {
              return new Reply(null, Status.fromThrowable(error));
            }
            client
                .simulation()
                .acknowledged()
                .add(client.operation(), method, (Message) request, (Message) reply);
            return new Reply(reply, Status.OK);
          });
    }

    @Override
    @SuppressWarnings("unchecked") // each replay sends the same requests
    public void halfClose() {
      Reply reply = replies.get(replayed++);
      if (reply.message() != null) {
        Objects.requireNonNull(listener).onMessage((R) reply.message());
      }
      Objects.requireNonNull(listener).onClose(reply.status(), new Metadata());
    }

    @Override
    public void request(int count) {}

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {}
  }
}
