package dev.swarm.worker.agent.session;

import io.grpc.ManagedChannel;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A channel that is open while it has at least one user. Thread-safe. */
final class SharedChannel {
  private final Supplier<ManagedChannel> fresh;
  private @Nullable ManagedChannel channel;
  private int users;

  SharedChannel(Supplier<ManagedChannel> fresh) {
    this.fresh = fresh;
  }

  /** Returns the channel. The caller must call {@link #release} once. */
  synchronized ManagedChannel acquire() {
    if (channel == null) {
      channel = fresh.get();
    }
    users++;
    return channel;
  }

  synchronized void release() {
    if (--users == 0 && channel != null) {
      channel.shutdownNow();
      channel = null;
    }
  }
}
