package dev.swarm.worker;

import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.port.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reports a persistent overlay network failure as a health condition in the node's description. A
 * failure that the next retry repairs is not reported. Thread-safe.
 */
final class NetworkFailureMonitor {
  private static final Duration REPORT_AFTER = Duration.ofSeconds(10);

  private final Supplier<String> problem;
  private final Clock clock;
  private boolean failing;
  private long failingSinceNanos;
  private List<NodeCondition> reported = List.of();

  /** Creates a monitor. {@code problem} supplies the data plane's current error, or "". */
  NetworkFailureMonitor(Supplier<String> problem, Clock clock) {
    this.problem = problem;
    this.clock = clock;
  }

  /**
   * Samples the data plane. The first reported error is kept until the failure ends, because each
   * change of a condition makes the node register again.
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
