package dev.swarm.manager.members;

import dev.swarm.core.port.ReplicatedLog;
import dev.swarm.core.port.ReplicatedLog.Peer;
import dev.swarm.manager.tls.ForwardedCaller;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A follower's gRPC connection to the leader, reopened when the leader changes. Calls carry the
 * original caller's identity, which the leader authorizes. Thread-safe.
 */
public final class LeaderChannel implements AutoCloseable {
  private final ReplicatedLog log;
  private final String self;
  private final Function<Peer, ManagedChannel> dial;
  private @Nullable Peer to;
  private @Nullable ManagedChannel channel;

  /**
   * @param self this manager's node ID
   * @param dial opens a connection to a manager; this object shuts it down
   */
  public LeaderChannel(ReplicatedLog log, String self, Function<Peer, ManagedChannel> dial) {
    this.log = log;
    this.self = self;
    this.dial = dial;
  }

  /** Returns the leader, if it is known and is another manager. */
  public Optional<Peer> leader() {
    String id = log.leadership().leaderId();
    return id.isEmpty() || id.equals(self)
        ? Optional.empty()
        : log.peers().stream().filter(peer -> peer.id().equals(id)).findFirst();
  }

  /**
   * Returns a channel to the leader that forwards the current caller's identity; empty unless
   * another manager is the leader.
   */
  public synchronized Optional<Channel> get() {
    // Look up under the lock, or a connection to a just-deposed leader would never be closed.
    return leader().map(peer -> ClientInterceptors.intercept(open(peer), new ForwardedCaller()));
  }

  private Channel open(Peer leader) {
    ManagedChannel current = channel;
    if (current == null || !leader.equals(to)) {
      close();
      current = dial.apply(leader);
      channel = current;
      to = leader;
    }
    if (current.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      // Reconnect now: gRPC's backoff of up to minutes would fail calls to a live leader.
      current.resetConnectBackoff();
    }
    return current;
  }

  /**
   * Closes the connection to a former leader, which may never respond, and so fails its calls. Call
   * when the leader may have changed.
   */
  public synchronized void dropFormer() {
    if (channel != null && !leader().equals(Optional.ofNullable(to))) {
      close();
    }
  }

  @Override
  public synchronized void close() {
    if (channel != null) {
      channel.shutdownNow();
      channel = null;
    }
  }
}
