package dev.swarm.manager.rpc.edge;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.swarm.core.api.Clock;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Limits a port's open connections and the rate of TLS handshakes. Addresses of known cluster
 * members have separate rates and quotas, so members can reconnect during a flood of
 * unauthenticated clients. Thread-safe; memory is bounded by the open connections and the cache
 * sizes.
 */
final class ConnectionLimiter {
  private static final int SOURCES_MAX = 10_000;
  private static final int MEMBER_SOURCES_MAX = 100_000;
  private static final Duration SOURCE_REST = Duration.ofMinutes(1);
  private static final Duration MEMBER_REMEMBERED = Duration.ofHours(1);
  private static final int BURST_SECONDS = 4;

  /** One connection fetches the root CA, and one requests the certificate. */
  private static final int HANDSHAKES_PER_JOIN = 2;

  private final ConnectionLimits connectionLimits;
  private final NodeAddresses nodeAddresses;
  private final Clock clock;
  private final TokenBucket unknownSourcesRate;
  private final Cache<String, TokenBucket> sourceRates;
  private final Cache<String, Boolean> memberSources;
  private final ConnectionCounter unauthenticated = new ConnectionCounter();

  /** Connections from member addresses that have not presented a certificate yet. */
  private final ConnectionCounter returning = new ConnectionCounter();

  private final ConnectionCounter members = new ConnectionCounter();

  private static final class ConnectionCounter {
    private final Map<String, Integer> each = new HashMap<>();
    private int all;

    synchronized boolean add(String key, int max, int allMax) {
      int ofKey = each.getOrDefault(key, 0);
      if (all >= allMax || ofKey >= max) {
        return false;
      }
      all++;
      each.put(key, ofKey + 1);
      return true;
    }

    synchronized void remove(String key) {
      all--;
      each.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1);
    }
  }

  ConnectionLimiter(ConnectionLimits connectionLimits, NodeAddresses nodeAddresses, Clock clock) {
    this.connectionLimits = connectionLimits;
    this.nodeAddresses = nodeAddresses;
    this.clock = clock;
    unknownSourcesRate =
        new TokenBucket(
            connectionLimits.handshakesPerSecond(),
            connectionLimits.handshakeBurst(),
            connectionLimits.waitMax(),
            clock.nanoTime());
    sourceRates =
        Caffeine.newBuilder()
            .ticker(clock::nanoTime)
            .executor(Runnable::run)
            .expireAfterAccess(SOURCE_REST)
            .maximumSize(SOURCES_MAX)
            .build();
    memberSources =
        Caffeine.newBuilder()
            .ticker(clock::nanoTime)
            .executor(Runnable::run)
            .expireAfterWrite(MEMBER_REMEMBERED)
            .maximumSize(MEMBER_SOURCES_MAX)
            .build();
  }

  sealed interface Admission {
    /** An accepted connection, which may be read after {@code waitNanos}. */
    record Admitted(ConnectionPermit permit, long waitNanos) implements Admission {}

    record Refused(String why) implements Admission {}
  }

  /** One connection's share of a quota, which must be released when the connection closes. */
  final class ConnectionPermit {
    private final String source;
    private final ConnectionCounter among;
    private boolean over;
    private String node = "";

    private ConnectionPermit(String source, ConnectionCounter among) {
      this.source = source;
      this.among = among;
    }

    /**
     * Counts the now authenticated connection against its node's connection limit. Returns false if
     * a limit is reached or the permit was released.
     */
    synchronized boolean assignToNode(String nodeId) {
      memberSources.put(source, true);
      return assignToUser(nodeId);
    }

    /** Like {@link #assignToNode}, but the address does not get the rates reserved for nodes. */
    synchronized boolean assignToUser(String key) {
      if (over) {
        return false;
      }
      among.remove(source);
      if (among == unauthenticated) {
        // The shared rate is for unknown clients, and this client turned out to be a member.
        unknownSourcesRate.refund();
      }
      if (members.add(key, connectionLimits.ofMember(), connectionLimits.members())) {
        node = key;
        return true;
      }
      over = true;
      return false;
    }

    synchronized void release() {
      if (over) {
        return;
      }
      over = true;
      if (node.isEmpty()) {
        among.remove(source);
      } else {
        members.remove(node);
      }
    }
  }

  /**
   * Admits or rejects a connection. The limits for addresses of known nodes grow with the cluster,
   * so that all nodes can reconnect together.
   */
  Admission admit(InetAddress address) {
    String source = Source.of(address);
    int nodes = nodeAddresses.nodesAt(source);
    boolean member = nodes > 0 || memberSources.getIfPresent(source) != null;
    OptionalLong wait = handshake(source, member, nodes);
    if (wait.isEmpty()) {
      return new Admission.Refused("too many TLS handshakes per second");
    }
    ConnectionCounter among = member ? returning : unauthenticated;
    boolean room =
        member
            ? returning.add(
                source,
                Math.max(connectionLimits.returningOfSource(), nodes),
                connectionLimits.returning() + nodeAddresses.nodes())
            : unauthenticated.add(
                source,
                connectionLimits.unauthenticatedPerSource(),
                connectionLimits.unauthenticated());
    return room
        ? new Admission.Admitted(new ConnectionPermit(source, among), wait.getAsLong())
        : new Admission.Refused("too many open connections without a client certificate");
  }

  /** Returns a successful join's handshakes to the rate that all unknown sources share. */
  void refundJoin() {
    for (int i = 0; i < HANDSHAKES_PER_JOIN; i++) {
      unknownSourcesRate.refund();
    }
  }

  /**
   * Returns the TLS handshakes per second allowed from an address with {@code nodes} nodes: the
   * lowest multiple of the base rate that lets all connect in one burst.
   */
  private int memberRate(int nodes) {
    int rate = connectionLimits.handshakesOfMember();
    return rate * Math.max(1, Math.ceilDiv(nodes, rate * BURST_SECONDS));
  }

  private OptionalLong handshake(String source, boolean member, int nodes) {
    long now = clock.nanoTime();
    int perSecond = member ? memberRate(nodes) : connectionLimits.handshakesOfSource();
    // A source gets a new bucket as soon as its rate changes.
    String key = member ? source + " member " + perSecond : source;
    OptionalLong own =
        sourceRates
            .get(
                key,
                k ->
                    new TokenBucket(
                        perSecond, perSecond * BURST_SECONDS, connectionLimits.waitMax(), now))
            .reserve(now);
    if (own.isEmpty() || member) {
      return own;
    }
    OptionalLong all = unknownSourcesRate.reserve(now);
    return all.isEmpty() ? all : OptionalLong.of(Math.max(own.getAsLong(), all.getAsLong()));
  }
}
