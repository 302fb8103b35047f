package dev.swarm.manager.raft;

import dev.swarm.v1.RaftGrpc;
import dev.swarm.v1.RaftMessage;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Sends Raft heartbeats to one follower on an open stream, which costs less than a call for each.
 * Confined to that follower's replication thread.
 */
final class HeartbeatStream implements AutoCloseable {
  /** The receiver moves a call from its event loop to a thread pool after 8 KiB. */
  private static final int BYTES_PER_CALL = 7 << 10;

  private final Duration deadline;
  private @Nullable Call call;

  /** A heartbeat that is unanswered after {@code deadline} fails when the next one is due. */
  HeartbeatStream(Duration deadline) {
    this.deadline = deadline;
  }

  /** Returns empty while the connection is not ready or the last heartbeat is unanswered. */
  Optional<CompletableFuture<RaftMessage>> send(ManagedChannel channel, RaftMessage heartbeat) {
    if (channel.getState(false) != ConnectivityState.READY) {
      close(); // a stopping follower waits for open calls
      return Optional.empty();
    }
    if (call != null && !call.reply.isDone()) {
      if (call.sentAt.elapsedTimeMs() > deadline.toMillis()) {
        close();
      }
      return Optional.empty();
    }
    if (call == null || call.ended != null || call.bytes > BYTES_PER_CALL) {
      close();
      call = new Call(channel);
    }
    return Optional.of(call.send(heartbeat));
  }

  @Override
  public void close() {
    if (call != null) {
      call.wire.cancel("the leader closed its Raft heartbeat stream", null);
      call = null;
    }
  }

  private static final class Call extends ClientCall.Listener<RaftMessage> {
    final ClientCall<RaftMessage, RaftMessage> wire;
    volatile CompletableFuture<RaftMessage> reply = new CompletableFuture<>();
    volatile @Nullable Status ended;
    int bytes;
    Timestamp sentAt = Timestamp.currentTime();

    Call(ManagedChannel channel) {
      wire =
          channel.newCall(
              RaftGrpc.getHeartbeatsMethod(), CallOptions.DEFAULT.withExecutor(Runnable::run));
      wire.start(this, new Metadata());
      wire.request(Integer.MAX_VALUE);
    }

    CompletableFuture<RaftMessage> send(RaftMessage heartbeat) {
      reply = new CompletableFuture<>();
      bytes += heartbeat.getSerializedSize();
      sentAt = Timestamp.currentTime();
      wire.sendMessage(heartbeat);
      failIfEnded();
      return reply;
    }

    @Override
    public void onMessage(RaftMessage message) {
      reply.complete(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ended = status;
      failIfEnded();
    }

    private void failIfEnded() {
      Status status = ended;
      if (status != null) {
        reply.completeExceptionally(status.asRuntimeException());
      }
    }
  }
}
