package dev.swarm.manager.raft;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Holds the other managers' addresses and lazily opens two gRPC connections to each: one for Raft
 * votes and heartbeats, one for entries and snapshots. Thread-safe.
 */
final class PeerConnections implements AutoCloseable {
  /** Each has its own connection, so heartbeats never queue behind bulk data. */
  enum TrafficClass {
    CONTROL,
    BULK
  }

  private final Function<Peer, ManagedChannel> dialControl;
  private final Function<Peer, ManagedChannel> dialBulk;
  private final Map<String, Peer> peers = new HashMap<>();
  private final Map<String, Map<TrafficClass, ManagedChannel>> channels = new HashMap<>();
  private boolean closed;

  PeerConnections(
      Function<Peer, ManagedChannel> dialControl, Function<Peer, ManagedChannel> dialBulk) {
    this.dialControl = dialControl;
    this.dialBulk = dialBulk;
  }

  /** Records the peer's address, and closes connections to its previous address. */
  synchronized void updateAddress(Peer peer) {
    Peer before = peers.put(peer.id(), peer);
    if (before != null && !before.equals(peer)) {
      drop(peer.id());
    }
  }

  /**
   * Returns the connection to a manager, opening it if needed. A failed one reconnects without
   * gRPC's backoff.
   */
  synchronized ManagedChannel to(String peerId, TrafficClass trafficClass) throws IOException {
    if (closed) {
      throw new IOException(
          "cannot connect to another manager: this manager is stopping and its Raft log"
              + " is closed");
    }
    Peer peer = peers.get(peerId);
    if (peer == null) {
      throw new IOException("no address is known for manager " + peerId);
    }
    var dial = trafficClass == TrafficClass.CONTROL ? dialControl : dialBulk;
    ManagedChannel channel =
        channels
            .computeIfAbsent(peerId, id -> new EnumMap<>(TrafficClass.class))
            .computeIfAbsent(trafficClass, key -> dial.apply(peer));
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      // Callers limit their own retry rate; gRPC's backoff would add up to minutes.
      channel.resetConnectBackoff();
    }
    return channel;
  }

  /** Closes the connections to a manager, so that the next call dials again. */
  synchronized void drop(String peerId) {
    Map<TrafficClass, ManagedChannel> old = channels.remove(peerId);
    if (old != null) {
      old.values().forEach(ManagedChannel::shutdownNow);
    }
  }

  @Override
  public void close() {
    List<ManagedChannel> open = new ArrayList<>();
    synchronized (this) {
      closed = true;
      channels.values().forEach(lanes -> open.addAll(lanes.values()));
      channels.clear();
    }
    open.forEach(ManagedChannel::shutdownNow);
    boolean interrupted = false;
    for (ManagedChannel channel : open) {
      try {
        channel.awaitTermination(5, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
