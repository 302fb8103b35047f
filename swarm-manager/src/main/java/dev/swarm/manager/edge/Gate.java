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
final class Gate {
  private static final int SOURCES_MAX = 10_000;
  private static final int MEMBER_SOURCES_MAX = 100_000;
  private static final Duration SOURCE_REST = Duration.ofMinutes(1);
  private static final Duration MEMBER_REMEMBERED = Duration.ofHours(1);
  private static final long LOOK_NANOS = Duration.ofSeconds(5).toNanos();
  private static final int BURST_SECONDS = 4;

  private final Limits limits;
  private final Supplier<Set<String>> nodeAddresses;
  private final Clock clock;
  private final TokenBucket strangersPace;
  private final Cache<String, TokenBucket> paces;
  private final Cache<String, Boolean> memberSources;
  private final Count strangers = new Count();

  /** Connections from member addresses that have not presented a certificate yet. */
  private final Count returning = new Count();

  private final Count members = new Count();
  private volatile Known known;

  /** The cached addresses of the cluster's nodes, with the time of the lookup. */
  private record Known(Set<String> addresses, long lookedNanos) {}

  /** Counts open connections, in total and per key. */
  private static final class Count {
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
   * @param nodeAddresses the last known addresses of the cluster's nodes; queried every few seconds
   */
  Gate(Limits limits, Supplier<Set<String>> nodeAddresses, Clock clock) {
    this.limits = limits;
    this.nodeAddresses = nodeAddresses;
    this.clock = clock;
    strangersPace =
        new TokenBucket(
            limits.handshakesPerSecond(),
            limits.handshakesAtOnce(),
            limits.waitMax(),
            clock.nanoTime());
    paces =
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
    known = new Known(Set.of(), clock.nanoTime() - LOOK_NANOS);
  }

  /** The decision to admit or reject a new connection. */
  sealed interface Arrival {
    /**
     * @param waitNanos the delay before the connection may be read
     */
    record Admitted(Place place, long waitNanos) implements Arrival {}

    /**
     * @param why the reason, for the log
     */
    record Refused(String why) implements Arrival {}
  }

  /** One connection's share of a quota, which must be released when the connection closes. */
  final class Place {
    private final String source;
    private final Count among;
    private boolean over;
    private String node = "";

    private Place(String source, Count among) {
      this.source = source;
      this.among = among;
    }

    /**
     * Moves the connection to its node's quota. Returns false if that quota is full or the permit
     * was released.
     */
    synchronized boolean become(String nodeId) {
      memberSources.put(source, true);
      if (over) {
        return false;
      }
      among.remove(source);
      if (members.add(nodeId, limits.ofMember(), limits.members())) {
        node = nodeId;
        return true;
      }
      over = true;
      return false;
    }

    synchronized void giveBack() {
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

  Arrival arrive(InetAddress address) {
    String source = Source.of(address);
    boolean member = hasMember(source, address);
    OptionalLong wait = handshake(source, member);
    if (wait.isEmpty()) {
      return new Arrival.Refused("too many TLS handshakes per second");
    }
    Count among = member ? returning : strangers;
    boolean room =
        member
            ? returning.add(source, limits.returningOfSource(), limits.returning())
            : strangers.add(source, limits.strangersOfSource(), limits.strangers());
    return room
        ? new Arrival.Admitted(new Place(source, among), wait.getAsLong())
        : new Arrival.Refused("too many open connections without a client certificate");
  }

  private OptionalLong handshake(String source, boolean member) {
    long now = clock.nanoTime();
    int perSecond = member ? limits.handshakesOfMember() : limits.handshakesOfSource();
    // A source switches to the member rate as soon as it is known as a member's.
    String key = member ? source + " member" : source;
    OptionalLong own =
        paces
            .get(
                key,
                k -> new TokenBucket(perSecond, perSecond * BURST_SECONDS, limits.waitMax(), now))
            .begin(now);
    if (own.isEmpty() || member) {
      return own;
    }
    OptionalLong all = strangersPace.begin(now);
    return all.isEmpty() ? all : OptionalLong.of(Math.max(own.getAsLong(), all.getAsLong()));
  }

  private boolean hasMember(String source, InetAddress address) {
    if (memberSources.getIfPresent(source) != null) {
      return true;
    }
    long now = clock.nanoTime();
    Known looked = known;
    if (now - looked.lookedNanos() >= LOOK_NANOS) {
      looked = new Known(nodeAddresses.get(), now);
      known = looked;
    }
    return looked.addresses().contains(address.getHostAddress());
  }
}
