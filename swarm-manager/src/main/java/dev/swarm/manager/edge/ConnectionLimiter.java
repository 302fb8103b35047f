package dev.swarm.manager.edge;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.swarm.core.port.Clock;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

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
  private static final long LOOK_NANOS = Duration.ofSeconds(5).toNanos();
  private static final int BURST_SECONDS = 4;

  private final ConnectionLimits connectionLimits;
  private final Supplier<Set<String>> nodeAddresses;
  private final Clock clock;
  private final TokenBucket unknownSourcesRate;
  private final Cache<String, TokenBucket> sourceRates;
  private final Cache<String, Boolean> memberSources;
  private final ConnectionCounter unauthenticated = new ConnectionCounter();

  /** Connections from member addresses that have not presented a certificate yet. */
  private final ConnectionCounter returning = new ConnectionCounter();

  private final ConnectionCounter members = new ConnectionCounter();
  private volatile CachedNodeAddresses cachedNodeAddresses;

  private record CachedNodeAddresses(Set<String> addresses, long lookedNanos) {}

  /** Counts open connections, in total and per key. */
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

  /**
   * Creates a limiter that polls {@code nodeAddresses} every few seconds for the members'
   * addresses.
   */
  ConnectionLimiter(
      ConnectionLimits connectionLimits, Supplier<Set<String>> nodeAddresses, Clock clock) {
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
    cachedNodeAddresses = new CachedNodeAddresses(Set.of(), clock.nanoTime() - LOOK_NANOS);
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
     * Moves the connection to its node's quota. Returns false if that quota is full or the permit
     * was released.
     */
    synchronized boolean assignToNode(String nodeId) {
      memberSources.put(source, true);
      if (over) {
        return false;
      }
      among.remove(source);
      if (members.add(nodeId, connectionLimits.ofMember(), connectionLimits.members())) {
        node = nodeId;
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

  Admission admit(InetAddress address) {
    String source = Source.of(address);
    boolean member = hasMember(source, address);
    OptionalLong wait = handshake(source, member);
    if (wait.isEmpty()) {
      return new Admission.Refused("too many TLS handshakes per second");
    }
    ConnectionCounter among = member ? returning : unauthenticated;
    boolean room =
        member
            ? returning.add(
                source, connectionLimits.returningOfSource(), connectionLimits.returning())
            : unauthenticated.add(
                source,
                connectionLimits.unauthenticatedPerSource(),
                connectionLimits.unauthenticated());
    return room
        ? new Admission.Admitted(new ConnectionPermit(source, among), wait.getAsLong())
        : new Admission.Refused("too many open connections without a client certificate");
  }

  private OptionalLong handshake(String source, boolean member) {
    long now = clock.nanoTime();
    int perSecond =
        member ? connectionLimits.handshakesOfMember() : connectionLimits.handshakesOfSource();
    // A source switches to the member rate as soon as it is known as a member's.
    String key = member ? source + " member" : source;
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

  private boolean hasMember(String source, InetAddress address) {
    if (memberSources.getIfPresent(source) != null) {
      return true;
    }
    long now = clock.nanoTime();
    CachedNodeAddresses looked = cachedNodeAddresses;
    if (now - looked.lookedNanos() >= LOOK_NANOS) {
      looked = new CachedNodeAddresses(nodeAddresses.get(), now);
      cachedNodeAddresses = looked;
    }
    return looked.addresses().contains(address.getHostAddress());
  }
}
