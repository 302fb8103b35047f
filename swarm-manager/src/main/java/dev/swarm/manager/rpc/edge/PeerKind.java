package dev.swarm.manager.rpc.edge;

import dev.swarm.core.pki.PeerIdentity;
import docker.swarmkit.v1.NodeRole;
import java.util.Optional;

/**
 * Whether a connection comes from a manager, a worker or an unauthenticated client, judged by its
 * certificate. Each kind has HTTP/2 traffic limits far above normal use and far below harmful load.
 */
enum PeerKind {
  /**
   * An unauthenticated client, such as a joining node, which needs three or four short calls within
   * a minute.
   */
  UNAUTHENTICATED(new TrafficLimits(16, 100, 20, 10, 30, 1000, 64 << 10)),

  /**
   * A worker, with a few streams, heartbeats, status reports and possibly large logs; or a user.
   */
  WORKER(new TrafficLimits(1024, 120_000, 6000, 100, 6000, 600_000, Long.MAX_VALUE)),

  /** A manager, which forwards the calls of all agents connected to it. */
  MANAGER(new TrafficLimits(200_000, 6_000_000, 600_000, 1000, 60_000, 60_000_000, Long.MAX_VALUE));

  /**
   * The traffic limits of one connection: {@code concurrentCalls} open streams, and the other
   * counts per minute.
   *
   * @param frames all frames except non-empty DATA frames
   * @param bytes decrypted bytes
   */
  record TrafficLimits(
      int concurrentCalls,
      int calls,
      int resets,
      int settings,
      int pings,
      int frames,
      long bytes) {}

  final TrafficLimits allowance;

  PeerKind(TrafficLimits trafficLimits) {
    this.allowance = trafficLimits;
  }

  static PeerKind of(Optional<PeerIdentity> peer) {
    return peer.map(known -> known.role() == NodeRole.MANAGER ? MANAGER : WORKER)
        .orElse(UNAUTHENTICATED);
  }
}
