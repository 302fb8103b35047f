package dev.swarm.cli.e2e.stories;

import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.LatencyRecorder;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestCa;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Grows one node's proxy from one site to 150, and measures the time to a new site and the outage
 * after a crash of the proxy. With {@code -Dsites.limits}, it continues to the {@link SiteLimits}.
 */
@NeedsHosts
@NeedsRealPrograms
@Timeout(value = 60, unit = TimeUnit.MINUTES)
final class ProxySitesBenchmark {
  /** An odd number up to 7. */
  private static final int ROUNDS = Integer.getInteger("sites.rounds", 3);

  private static final int FEW_PROJECTS = 5;
  private static final int MANY_PROJECTS = 50;
  private static final int NETWORKS = 150;
  private static final int CONCURRENT_DEPLOYS = 15;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("proxy-sites");
  private final Host node = lab.host("node");
  private final Host backends = lab.host("backends");
  private final NumberedSites sites = new NumberedSites(node, TestCa.start(lab, node));
  private int count;

  ProxySitesBenchmark() throws IOException {}

  @Test
  void startsOfTheProxy() throws Exception {
    SwarmDriver swarm = SwarmSetup.start(node);
    RealImages.caddy(List.of(node));
    sites.ca().enableProxy(node).ok();
    // Without the short window, the restart delay would double with each crash.
    node.swarm(
            "service",
            "update",
            "-d",
            "--restart-window=500ms",
            "--constraint-add=node.hostname==node",
            "swarm-proxy")
        .ok();

    composeUpTo(1);
    LatencyRecorder oneSite = crashes();
    LatencyRecorder few = newSitesAround(FEW_PROJECTS);
    LatencyRecorder many = newSitesAround(MANY_PROJECTS);
    lab.journal().compared("a new site at 50 projects, against 5", many, few, 1.5);
    lab.journal().compared("a crash at 50 projects, against one site", crashes(), oneSite, 2);

    // The proxy is its node's only task on these networks.
    swarm.join(backends);
    while (count < NETWORKS) {
      sites.create(++count, "--constraint=node.hostname==backends");
    }
    sites.awaitAllServed(node, count);
    lab.journal().compared("a crash with 150 networks, against one site", crashes(), oneSite, 3);

    if (System.getProperty("sites.limits") != null) {
      SiteLimits limits = new SiteLimits(sites, count);
      limits.serveMostRoutesAndOptions();
      limits.joinMostNetworks();
      lab.journal().step("a crash with 500 networks: " + crashes().median());
    }
    NumberedSites.assertNoKernelWarnings(node);
  }

  private void composeUpTo(int wanted) {
    while (count < wanted) {
      int last = Math.min(wanted, count + CONCURRENT_DEPLOYS);
      Concurrently.forEach(
          IntStream.rangeClosed(count + 1, last).boxed().toList(), sites::composeUp);
      count = last;
    }
    sites.awaitAllServed(node, count);
  }

  /** Measures from the start of {@code compose up} to the site's first response. */
  private LatencyRecorder newSitesAround(int projects) throws Exception {
    composeUpTo(projects - ROUNDS / 2 - 1);
    LatencyRecorder times = new LatencyRecorder();
    for (int round = 0; round < ROUNDS; round++) {
      int number = ++count;
      lab.journal().step("deploy site " + number);
      var deploy = CompletableFuture.runAsync(() -> sites.composeUp(number));
      times.measure(() -> sites.awaitServed(node, number));
      lab.journal().step("served");
      deploy.join();
      sites.awaitAllServed(node, count);
    }
    return times;
  }

  /** Measures from SIGKILL to the first response, after which all sites must answer. */
  private LatencyRecorder crashes() throws Exception {
    LatencyRecorder outages = new LatencyRecorder();
    for (int round = 0; round < ROUNDS; round++) {
      String proxy = NumberedSites.proxy(node);
      lab.journal().step("kill the proxy of %d sites".formatted(count));
      outages.measure(() -> {
        node.docker("kill", proxy).ok();
        sites.awaitServed(node, count);
      });
      lab.journal().step("served");
      sites.assertAllServed(node, count);
      sites.awaitAllServed(node, count);
    }
    return outages;
  }
}
