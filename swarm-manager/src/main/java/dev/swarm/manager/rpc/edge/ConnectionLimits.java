package dev.swarm.manager.rpc.edge;

import java.time.Duration;

/**
 * The connection limits of a manager's port. A source is an IPv4 address or an IPv6 /64. A member
 * source is one from which a cluster member is known to connect; other sources are unknown.
 *
 * @param unauthenticated unauthenticated connections from all unknown sources
 * @param unauthenticatedPerSource the same per source; many joining machines may share one
 * @param returning connections not yet authenticated, from all member sources; the limit grows by
 *     one for each node
 * @param returningOfSource the same per source; raised to the number of nodes at the source
 * @param handshakesPerSecond from all unknown sources; each costs about a millisecond
 * @param handshakeBurst the burst size for that rate
 * @param handshakesOfSource per second from one unknown source
 * @param handshakesOfMember per second from one member source; raised if the source has many nodes
 * @param waitMax the longest handshake delay before a connection is rejected instead
 * @param unauthenticatedAge the longest life of an unauthenticated connection
 * @param members connections of all members
 * @param ofMember connections of one node
 */
record ConnectionLimits(
    int unauthenticated,
    int unauthenticatedPerSource,
    int returning,
    int returningOfSource,
    int handshakesPerSecond,
    int handshakeBurst,
    int handshakesOfSource,
    int handshakesOfMember,
    Duration waitMax,
    Duration unauthenticatedAge,
    int members,
    int ofMember) {

  static final ConnectionLimits DEFAULT =
      new ConnectionLimits(
          1000,
          200,
          4000,
          2000,
          50,
          100,
          25,
          200,
          Duration.ofSeconds(4),
          Duration.ofMinutes(1),
          100_000,
          64);
}
