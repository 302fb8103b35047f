package dev.swarm.manager.raft.members;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.host.tls.BorrowedThread;
import dev.swarm.host.tls.BorrowedThreadCall;
import dev.swarm.manager.rpc.tls.ForwardedCaller;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A follower's gRPC connection to the leader, reopened when the leader changes. Calls carry the
 * original caller's identity, which the leader authorizes. Thread-safe.
 */
public final class LeaderChannel implements AutoCloseable {
  /**
   * How long forwarded calls continue while no leader is known. One late heartbeat makes a follower
   * ask for votes, and the leader's next heartbeat ends that.
   */
  static final Duration LEADERLESS_GRACE = Duration.ofSeconds(1);

  private final ReplicatedLog log;
  private final String self;
  private final Function<Peer, ManagedChannel> dial;
  private final Function<Peer, ManagedChannel> dialBulk;
  private @Nullable Peer to;
  private final Map<Boolean, ManagedChannel> channels = new HashMap<>(); // by whether for bulk data
  private Cancellable grace = () -> {}; // on the event loop

  /**
   * Creates manager {@code self}'s channel to the leader. The channel owns the connections that
   * {@code dial} opens.
   */
  public LeaderChannel(ReplicatedLog log, String self, Function<Peer, ManagedChannel> dial) {
    this(log, self, dial, dial);
  }

  /** Creates a channel that opens the connection for {@link #bulk} with {@code dialBulk}. */
  public LeaderChannel(
      ReplicatedLog log,
      String self,
      Function<Peer, ManagedChannel> dial,
      Function<Peer, ManagedChannel> dialBulk) {
    this.log = log;
    this.self = self;
    this.dial = dial;
    this.dialBulk = dialBulk;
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
  public Optional<Channel> get() {
    dropReplaced();
    return connection(false).map(LeaderChannel::forwarding);
  }

  /** Like {@link #get}, on a second connection, so that bulk data does not delay heartbeats. */
  public Optional<Channel> bulk() {
    dropReplaced();
    return connection(true).map(LeaderChannel::forwarding);
  }

  /**
   * Returns the connection to the leader. Holds the lock so that {@link #dropFormer} sees every new
   * connection.
   */
  private synchronized Optional<ManagedChannel> connection(boolean bulk) {
    Optional<Peer> leader = leader();
    if (channels.isEmpty() && leader.isPresent()) {
      to = leader.get();
    }
    // If the leader has just changed again, the caller waits for that change to be reported.
    return leader
        .filter(peer -> peer.equals(to))
        .map(peer -> channels.computeIfAbsent(bulk, key -> (bulk ? dialBulk : dial).apply(peer)));
  }

  private static Channel forwarding(ManagedChannel connection) {
    if (connection.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      // Reconnect now: gRPC's backoff of up to minutes would fail calls to a live leader.
      BorrowedThread.run(connection::resetConnectBackoff);
    }
    // An in-process call is forwarded on its caller's thread.
    return ClientInterceptors.intercept(
        connection, BorrowedThreadCall.INTERCEPTOR, new ForwardedCaller());
  }

  /**
   * Ends the calls to a leader that is replaced or stays lost, so that they fail instead of
   * hanging. Call on {@code events} when the leader may have changed.
   */
  public void leaderChanged(EventLoop events) {
    dropReplaced();
    grace.cancel();
    if (leader().isEmpty()) {
      grace = events.schedule(LEADERLESS_GRACE, this::dropFormer);
    }
  }

  private void dropReplaced() {
    closeIf(() -> !log.leadership().leaderId().isEmpty() && isToFormerLeader());
  }

  /** Closes the connection, unless it leads to the known leader. */
  public void dropFormer() {
    closeIf(this::isToFormerLeader);
  }

  private boolean isToFormerLeader() {
    return !leader().equals(Optional.ofNullable(to));
  }

  @Override
  public void close() {
    closeIf(() -> true);
  }

  /**
   * Closes the connection if {@code condition} holds. Shuts down outside this object's lock,
   * because that runs the listeners of open calls.
   */
  private void closeIf(BooleanSupplier condition) {
    List<ManagedChannel> former;
    synchronized (this) {
      former = List.copyOf(channels.values());
      if (former.isEmpty() || !condition.getAsBoolean()) {
        return;
      }
      channels.clear();
    }
    BorrowedThread.run(() -> former.forEach(ManagedChannel::shutdownNow));
  }
}
