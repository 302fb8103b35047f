package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestCa;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Deploys good, slow and crashing releases of a one-replica project that has no health check and no
 * update settings, under requests through the proxy, a published port and the service's name.
 * {@code -Dswarm.releases.seed} selects another order.
 */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class ComposeReleasesIT {
  private static final String SITE = "shop.example.com";

  /** {@code error} is what {@code up} must say, and is empty if the release works. */
  private enum Release {
    GOOD("exec httpd -f -p 8000 -h /www", ""),
    SLOW("sleep 12; exec httpd -f -p 8000 -h /www", ""),
    CRASHING("exit 3", "non-zero exit (3)"),
    CRASHING_AFTER_LISTENING(
        "sleep 4; httpd -p 8000 -h /www; sleep 2; exit 4", "non-zero exit (4)"),
    EXITING("true", "exited with code 0");

    private final String command;
    private final String error;

    Release(String command, String error) {
      this.command = command;
      this.error = error;
    }
  }

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("compose-releases");
  private final Host first = lab.host("node1");
  private final Host second = lab.host("node2");
  private final TestCa ca = TestCa.start(lab, first);
  private final Queue<String> answers = new ConcurrentLinkedQueue<>();
  private final Set<String> working = new TreeSet<>();
  private volatile boolean visiting = true;
  private int versions;

  ComposeReleasesIT() throws IOException {}

  @Test
  void noRequestFailsAndOnlyWorkingReleasesAnswer() throws IOException {
    SwarmSetup.start(first, second);
    RealImages.caddy(List.of(first, second));
    ca.enableProxy(first).ok();
    deploy(Release.GOOD);
    List<String> urls = List.of("https://" + SITE + "/", "http://" + SITE + ":8080/");
    for (String url : urls) {
      Poller.await(url + " answers", SwarmDriver.LIMIT, () -> visit(url).contains("v1"));
    }

    List<Release> releases = new ArrayList<>(List.of(Release.values()));
    Collections.shuffle(releases, new Random(Long.getLong("swarm.releases.seed", 1)));
    List<Thread> visitors =
        urls.stream().map(url -> Thread.startVirtualThread(() -> visitUntilTheEnd(url))).toList();
    try {
      for (Release release : releases) {
        deploy(release);
      }
      lab.journal().step("restart");
      compose("restart", "web").ok();
    } finally {
      visiting = false;
      Poller.await(
          "the visitors end",
          SwarmDriver.LIMIT,
          () -> visitors.stream().noneMatch(Thread::isAlive));
    }

    lab.journal().step(answers.size() + " requests");
    assertEquals(working, new TreeSet<>(answers));
    String byName = first.swarm("service", "logs", "--raw", "shop_client").ok();
    assertEquals(
        working,
        byName.lines().filter(line -> line.matches("v\\d+|.*failed")).collect(Collectors.toSet()));
  }

  private void deploy(Release release) throws IOException {
    lab.journal().step(release + " as v" + ++versions);
    Files.writeString(file(), project(release));
    CommandResult up = compose("up");
    if (release.error.isEmpty()) {
      up.ok();
      working.add("v" + versions);
    } else {
      assertTrue(up.code() == 1 && up.err().contains(release.error), up::toString);
    }
  }

  /** Nothing listens on the second published port. */
  private String project(Release release) {
    return """
    services:
      web:
        image: busybox
        init: true
        command: [sh, -c, "mkdir -p /www; echo -n v%d >/www/index.html; %s"]
        ports: ["8080:8000", "9229:9229"]
        labels: {dev.swarm.domain: "%s:8000"}
      client:
        image: busybox
        init: true
        command:
          - sh
          - -c
          - until wget -qO /dev/null web:8000; do sleep 1; done;
            while sleep 0.1; do wget -qO- web:8000 || echo -n failed; echo; done
    """
        .formatted(versions, release.command, SITE);
  }

  private Path file() {
    return first.disk().resolve("compose.yaml");
  }

  private CommandResult compose(String... command) {
    return first.swarm(
        Stream.concat(
                Stream.of("compose", "-p", "shop", "-f", file().toString()), Stream.of(command))
            .toArray(String[]::new));
  }

  private void visitUntilTheEnd(String url) {
    while (visiting) {
      answers.addAll(visit(url));
    }
  }

  /** Returns the page or the error of each of several requests. */
  private List<String> visit(String url) {
    return ca.get(first, url + "?[1-10]", "--fail", "--rate", "10/s", "-w", "%{errormsg}\\n")
        .out()
        .lines()
        .toList();
  }
}
