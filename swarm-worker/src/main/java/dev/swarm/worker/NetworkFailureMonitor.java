package dev.swarm.worker;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.NodeCondition;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reports to the managers that this node cannot configure its overlay networks, once the failure
 * has lasted 10 s. Thread-safe.
 */
final class NetworkFailureMonitor {
  private static final Duration REPORT_AFTER = Duration.ofSeconds(10);

  private final Supplier<String> problem;
  private final Clock clock;
  private boolean failing;
  private long failingSinceNanos;
  private List<NodeCondition> reported = List.of();

  /** {@code problem} supplies the current error in configuring overlay networks, or "". */
  NetworkFailureMonitor(Supplier<String> problem, Clock clock) {
    this.problem = problem;
    this.clock = clock;
  }

  /**
   * Returns the network failure to report, if any. The error text stays fixed until the failure
   * ends, because each change makes the node register again.
   */
  synchronized List<NodeCondition> conditions() {
    String error = problem.get();
    if (error.isEmpty()) {
      failing = false;
      reported = List.of();
    } else if (!failing) {
      failing = true;
      failingSinceNanos = clock.nanoTime();
    } else if (reported.isEmpty()
        && clock.nanoTime() - failingSinceNanos >= REPORT_AFTER.toNanos()) {
      reported = List.of(new NodeCondition(NodeCondition.Kind.NETWORK_FAILED, error));
    }
    return reported;
  }
}
