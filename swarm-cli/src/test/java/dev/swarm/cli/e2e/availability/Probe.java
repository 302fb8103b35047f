package dev.swarm.cli.e2e.availability;

import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * A task on the manager that looks up a service's name and fetches its page over the overlay
 * network, five times a second. A request does not wait for earlier ones.
 */
record Probe(TwoNodeCluster cluster, String service) {
  /** A shorter time between two answers does not count as an outage. */
  private static final Duration GAP_MIN = Duration.ofSeconds(1);

  String name() {
    return "probe-" + service;
  }

  void start() {
    cluster.create(
        name(),
        "while :; do busybox timeout 1 wget -qO- http://%s/ 2>/dev/null & sleep 0.2; done"
            .formatted(service),
        "--constraint=node.role==manager");
    Poller.await(name() + " runs", SwarmDriver.LIMIT, () -> !containers().isEmpty());
  }

  private List<String> containers() {
    return TwoNodeCluster.containers(cluster.manager(), name(), "running");
  }

  boolean answeredThroughoutLast(Duration time) {
    Instant now = Instant.now();
    return unanswered(now.minus(time), now).isZero();
  }

  /** Returns the total length of the outages between two times. */
  Duration unanswered(Instant from, Instant to) {
    Stream<Instant> answers =
        cluster
            .manager()
            .docker("logs", "-t", "--since=" + from, containers().getFirst())
            .ok()
            .lines()
            .map(line -> Instant.parse(line.substring(0, line.indexOf(' '))))
            .filter(to::isAfter);
    Duration total = Duration.ZERO;
    Instant previous = from;
    for (Instant next : Stream.concat(answers, Stream.of(to)).toList()) {
      Duration gap = Duration.between(previous, next);
      if (gap.compareTo(GAP_MIN) >= 0) {
        total = total.plus(gap);
      }
      previous = next;
    }
    return total;
  }
}
