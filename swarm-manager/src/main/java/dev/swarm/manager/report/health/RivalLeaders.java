package dev.swarm.manager.report.health;

import dev.swarm.core.api.Clock;
import dev.swarm.v1.RaftGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The former managers that keep sending Raft heartbeats. A majority that returns after a forced new
 * cluster elects such a leader. Thread-safe.
 */
public final class RivalLeaders {
  /** A leader without a majority steps down sooner, and one with a majority calls again sooner. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private static final Set<String> HEARTBEATS =
      Set.of(
          RaftGrpc.getHeartbeatMethod().getFullMethodName(),
          RaftGrpc.getHeartbeatsMethod().getFullMethodName());

  private record Calls(long firstNanos, long lastNanos) {}

  private final Clock clock;
  private final Map<String, Calls> byNode = new TreeMap<>();

  RivalLeaders(Clock clock) {
    this.clock = clock;
  }

  /** Records that this manager has refused the node's call of a gRPC method. */
  public synchronized void refused(String method, String nodeId) {
    if (!HEARTBEATS.contains(method)) {
      return;
    }
    expire();
    long now = clock.nanoTime();
    byNode.merge(nodeId, new Calls(now, now), (old, next) -> new Calls(old.firstNanos(), now));
  }

  synchronized List<String> nodeIds() {
    expire();
    return byNode.entrySet().stream()
        .filter(
            node -> node.getValue().lastNanos() - node.getValue().firstNanos() > PATIENCE.toNanos())
        .map(Map.Entry::getKey)
        .toList();
  }

  private void expire() {
    long now = clock.nanoTime();
    byNode.values().removeIf(calls -> now - calls.lastNanos() > PATIENCE.toNanos());
  }
}
