package dev.swarm.worker.network.dns;

import dev.swarm.core.api.Clock;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.report.health.OverlayPaths;
import dev.swarm.v1.FailedPath;
import dev.swarm.v1.PathReport;
import dev.swarm.worker.network.dns.OverlayConnectivityChecker.CheckedNetwork;
import dev.swarm.worker.network.dns.OverlayConnectivityChecker.Failure;
import dev.swarm.worker.network.dns.OverlayConnectivityChecker.Findings;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the networks on which this node probes the others, and keeps the results for the daemon
 * log, {@code swarm info} and the heartbeats. Thread-safe.
 */
final class OverlayPathMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(OverlayPathMonitor.class);

  private final OverlayConnectivityChecker mainChecker;
  private final OverlayConnectivityChecker encryptedChecker;
  private final Clock clock;
  private volatile Optional<CheckedNetwork> main = Optional.empty();
  private volatile Optional<CheckedNetwork> encrypted = Optional.empty();
  private volatile Findings findings = Findings.NONE;

  OverlayPathMonitor(DnsForwarder forwarder, int port, Clock clock) {
    this.clock = clock;
    mainChecker = new OverlayConnectivityChecker(forwarder, port, clock);
    encryptedChecker = new OverlayConnectivityChecker(forwarder, port, clock);
  }

  /** Call after {@code view} has been applied to the kernel. */
  void update(NetworkView view, NodeFacts facts) {
    // Normally, all nodes are on the ingress network.
    main =
        largest(view, facts, NetworkShape::ingress)
            .or(() -> largest(view, facts, shape -> !shape.encrypted()));
    // A firewall can pass VXLAN and still drop ESP, which all encrypted networks share.
    encrypted = largest(view, facts, shape -> shape.encrypted() && !shape.ingress());
  }

  private static Optional<CheckedNetwork> largest(
      NetworkView view, NodeFacts facts, Predicate<NetworkShape> suitable) {
    return view.networks().values().stream()
        .filter(state -> suitable.test(state.shape()))
        .filter(state -> state.nodes().find(facts.node()).flatMap(NetworkNode::address).isPresent())
        .max(Comparator.comparingInt(state -> state.nodes().size()))
        .map(state -> new CheckedNetwork(state, facts));
  }

  /** Sends one round of probes. Blocks. */
  void probe() {
    List<String> before = warnings();
    Findings onMain = mainChecker.probeRound(main);
    Findings onEncrypted = encryptedChecker.probeRound(encrypted);
    findings =
        new Findings(
            onMain.working(),
            Stream.concat(onMain.failures().stream(), onEncrypted.failures().stream()).toList());
    List<String> now = warnings();
    now.stream().filter(why -> !before.contains(why)).forEach(LOG::warn);
    before.stream()
        .filter(why -> !now.contains(why))
        .forEach(why -> LOG.info("this earlier overlay network problem is now resolved: {}", why));
  }

  List<String> warnings() {
    return findings.failures().stream().map(Failure::warning).distinct().sorted().toList();
  }

  /** Prefers the newest failures, because the oldest are usually those of Down nodes. */
  PathReport report() {
    Findings latest = findings;
    long now = clock.nanoTime();
    return PathReport.newBuilder()
        .setWorking(latest.working())
        .addAllFailed(
            latest.failures().stream()
                .sorted(Comparator.comparingLong(failure -> now - failure.losses().firstNanos()))
                .limit(OverlayPaths.REPORTED_MAX)
                .map(failure -> toWire(failure, now))
                .toList())
        .build();
  }

  private static FailedPath toWire(Failure failure, long now) {
    return FailedPath.newBuilder()
        .setNodeId(failure.node().value())
        .setCause(failure.cause())
        .setFirstAgoSeconds((int) Duration.ofNanos(now - failure.losses().firstNanos()).toSeconds())
        .setLastAgoSeconds((int) Duration.ofNanos(now - failure.losses().lastNanos()).toSeconds())
        .build();
  }
}
