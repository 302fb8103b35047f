package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.port.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Tracks nodes whose daemon stopped gracefully and is expected to restart. Such a node keeps its
 * tasks while its machine answers pings, for at most a minute. Confined to the dispatcher's event
 * loop.
 */
final class DisconnectedNodeTracker {
  static final Duration LENGTH_MAX = Duration.ofSeconds(60);
  static final Duration PROBE_EVERY = Duration.ofSeconds(1);

  /** A host that misses this many consecutive probes is considered powered off. */
  static final int UNANSWERED_MAX = 3;

  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(800);

  private final EventLoop events;
  private final HostProbe probe;
  private final Executor probes;
  private final Map<NodeId, GracePeriod> all = new LinkedHashMap<>();

  private static final class GracePeriod {
    private final String addr;
    private Duration left;
    private Duration toProbe = Duration.ZERO;
    private int unanswered;

    private GracePeriod(String addr, Duration left) {
      this.addr = addr;
      this.left = left;
    }
  }

  /** Creates a tracker that runs the blocking host probes on {@code probes}. */
  DisconnectedNodeTracker(EventLoop events, HostProbe probe, Executor probes) {
    this.events = events;
    this.probe = probe;
    this.probes = probes;
  }

  /**
   * Gives a gracefully stopped daemon one minute to reconnect.
   *
   * @param since how much of that minute has already passed
   */
  void begin(Node node, Duration since) {
    Duration left = LENGTH_MAX.minus(since.isNegative() ? Duration.ZERO : since);
    all.put(node.id(), new GracePeriod(node.status().addr(), left));
  }

  void end(NodeId node) {
    all.remove(node);
  }

  void clear() {
    all.clear();
  }

  boolean has(NodeId node) {
    return all.containsKey(node);
  }

  /**
   * Subtracts the elapsed time {@code counted} from each stopped daemon's grace period, and pings
   * its host if a ping is due. Removes and returns the nodes that ran out of time or missed three
   * pings in a row.
   */
  List<NodeId> takeExpired(Duration counted) {
    List<NodeId> over = new ArrayList<>();
    all.forEach(
        (node, one) -> {
          one.left = one.left.minus(counted);
          one.toProbe = one.toProbe.minus(counted);
          if (one.left.isNegative() || one.unanswered >= UNANSWERED_MAX) {
            over.add(node);
          } else if (!one.toProbe.isPositive()) {
            one.toProbe = PROBE_EVERY;
            probes.execute(() -> probe(one));
          }
        });
    over.forEach(all::remove);
    return over;
  }

  private void probe(GracePeriod one) {
    boolean answers = probe.answers(one.addr, PROBE_TIMEOUT);
    events.execute(() -> one.unanswered = answers ? 0 : one.unanswered + 1);
  }
}
