package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Breaks the overlay paths of a swarm without services, and repairs them as health advises. */
@NeedsHosts
@FullSuiteOnly
final class BlockedOverlayIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Pattern ADDRESS = Pattern.compile("\\(([0-9.]+)\\)");
  private static final Pattern PORT =
      Pattern.compile("allow UDP port (\\d+) between these addresses");

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("blocked-overlay");
  private final Host manager = lab.host("m1");
  private final Host first = lab.host("w1");
  private final Host second = lab.host("w2");

  @Test
  void failingPathIsAProblemUntilItsRemedyIsApplied() {
    SwarmSetup.start(manager, first, second);
    awaitPaths("confirmed confirmed confirmed");
    assertEquals(0, manager.swarm("health").code());
    assertFalse(manager.swarm("stats").ok().contains("no data"));

    lab.journal().step("w2 drops incoming overlay traffic from w1");
    nft(second, "add table inet firewall");
    nft(second, "add chain inet firewall input { type filter hook input priority 0; }");
    nft(
        second,
        "add rule inet firewall input ip saddr " + first.address() + " udp dport 4789 drop");
    String problem = awaitProblem("path/blocked");
    assertEquals(List.of(first.address(), second.address()), found(ADDRESS, problem));
    awaitPaths("confirmed unconfirmed unconfirmed");

    lab.journal().step("the printed port is opened for the printed addresses");
    nft(
        second,
        "insert rule inet firewall input ip saddr { %s } udp dport %s accept"
            .formatted(
                String.join(", ", found(ADDRESS, problem)), found(PORT, problem).getFirst()));
    awaitHealthy();

    lab.journal().step("a daemon that was stopped for a long time causes no path problem");
    first.daemon().stop();
    Poller.await(
        "m1 has lost its probes to w1",
        LIMIT,
        () -> manager.swarm("info").toString().contains("open UDP port 4789"));
    assertFalse(health().contains("OverlayPathFailed"));
    first.daemon().start();
    Poller.assertStaysTrue(
        "no path problem", Duration.ofSeconds(5), () -> !health().contains("OverlayPathFailed"));
    awaitHealthy();

    lab.journal().step("the network to w2 carries only 1400 bytes");
    nft(second, "insert rule inet firewall input udp dport 4789 meta length > 1400 drop");
    assertTrue(awaitProblem("path/mtu").contains("lower the MTU of the nodes' interfaces"));
    List.of(manager, first, second)
        .forEach(host -> host.run("ip", "link", "set", "eth0", "mtu", "1400").ok());
    awaitHealthy();
  }

  private static void nft(Host host, String command) {
    host.run("nft", command).ok();
  }

  private static List<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }

  private String health() {
    return manager.swarm("health").out();
  }

  /** Returns the message of the only problem. */
  private String awaitProblem(String object) {
    Poller.await(object + " is reported", LIMIT, () -> health().contains(object));
    CommandResult health =
        manager.swarm("health", "--format", "{{range .Problems}}{{println .}}{{end}}");
    assertEquals(1, health.code());
    assertEquals(1, health.out().strip().lines().count(), health::toString);
    return health.out();
  }

  private void awaitHealthy() {
    Poller.await("the swarm is healthy", LIMIT, () -> manager.swarm("health").code() == 0);
    awaitPaths("confirmed confirmed confirmed");
  }

  /** Waits for the statuses that {@code swarm setup} checks. */
  private void awaitPaths(String statuses) {
    Poller.await(
        "the paths are " + statuses,
        LIMIT,
        () ->
            manager
                .swarm("stats", "--format", "{{range .Nodes}}{{.Paths}} {{end}}")
                .ok()
                .strip()
                .equals(statuses));
  }
}
