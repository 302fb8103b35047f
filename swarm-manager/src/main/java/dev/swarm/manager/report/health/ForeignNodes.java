package dev.swarm.manager.report.health;

import dev.swarm.core.api.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members of other swarms that have recently asked this manager as a bootstrap peer.
 * Thread-safe.
 */
public final class ForeignNodes {
  private static final Logger LOG = LoggerFactory.getLogger(ForeignNodes.class);

  /** Outlasts a round in which the node waits for an unresponsive peer. */
  private static final Duration FORGET_AFTER = Duration.ofSeconds(10);

  private static final int COUNT_MAX = 32;

  private record Sighting(String host, long nanos) {}

  private final Clock clock;
  private final Map<String, Sighting> byMachine = new TreeMap<>();

  ForeignNodes(Clock clock) {
    this.clock = clock;
  }

  /** Records a question from {@code host}, and whether its sender is in another swarm. */
  public synchronized void record(String machine, String host, boolean foreign) {
    expire();
    boolean known = byMachine.remove(machine) != null;
    if (foreign && byMachine.size() < COUNT_MAX) {
      byMachine.put(machine, new Sighting(host, clock.nanoTime()));
      if (!known) {
        LOG.warn("the node at {} has the same bootstrap peers, but is in another swarm", host);
      }
    }
  }

  /** Returns the nodes' IP addresses. */
  synchronized List<String> hosts() {
    expire();
    return byMachine.values().stream().map(Sighting::host).distinct().sorted().toList();
  }

  private void expire() {
    long now = clock.nanoTime();
    byMachine.values().removeIf(last -> now - last.nanos() > FORGET_AFTER.toNanos());
  }
}
