package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.HttpLoadController;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SshHost;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests {@code swarm node maintain} over SSH on a Docker Engine worker, a native worker and the
 * manager on which the client runs. Each host reboots into a newer Docker Engine. The same cluster
 * checks {@code swarm stats} on both engine versions, and {@code swarm stack logs}.
 */
@NeedsHosts
@FullSuiteOnly
final class HostUpgradeIT {
  private static final Duration LIMIT = SwarmDriver.LIMIT;

  /** A simulated host cannot reboot itself, so the command leaves a request on the host's disk. */
  private static final String UPGRADE =
      """
      disk=$(dirname "$(readlink /run/docker.sock)")
      echo "$SWARM_NODE_HOSTNAME" >> "$disk/upgrades"
      [ "$SWARM_NODE_ROLE" = worker ] || sleep 1000
      """;

  /** Keeps serving for 2 s after SIGTERM, so that open requests finish. */
  private static final String SERVER =
      """
      echo ok > /www/index.html; httpd -p 80 -h /www; echo serving
      trap 'sleep 2; exit 0' TERM
      while :; do sleep 1000 & wait $!; done
      """;

  @Test
  void threeNodesSwitchToANewerEngineWhileAServiceKeepsAnswering() throws Exception {
    try (TestEnvironment lab = TestEnvironment.open("host-upgrade")) {
      Host manager = lab.host("manager0");
      Host engineWorker = lab.host("worker0");
      Host worker = lab.host("worker1");
      List<Host> hosts = List.of(engineWorker, worker, manager);
      for (Host host : hosts) {
        host.engine().of(EngineKind.STOCK);
        boot(host, hosts);
      }
      SwarmDriver swarm = SwarmDriver.init(manager);
      swarm.joinDockerEngine(engineWorker);
      swarm.join(worker);
      deploy(manager, swarm);
      List<String> before = engineVersions(manager);
      assertUsageOfNativeNodes(manager);
      assertTrue(manager.swarm("stats").ok().contains("Missing data from worker0: Docker Engine"));

      try (HttpLoadController load = new HttpLoadController(lab.host("clients"))) {
        load.pause(Duration.ofMillis(50));
        // Docker Engine's own routing mesh needs IPVS, which the test machine may lack.
        List<Host> frontends = List.of(worker, manager);
        sendTo(load, frontends);
        Poller.await("the service answers", LIMIT, () -> isServedWithoutFailure(load));
        maintain(manager, "--all", "--reboot", "--allow-quorum-loss", "--monitor", "1s");
        for (Host host : hosts) {
          lab.journal().step("upgrade of " + host);
          Poller.await("the command runs", LIMIT, () -> Files.exists(upgrades(host)));
          assertEquals(List.of(), host.engine().tasks(), "containers on the drained node");
          sendTo(load, frontends.stream().filter(other -> !other.equals(host)).toList());
          if (!host.equals(manager)) {
            awaitOutput(manager, host + ": waiting for the announced reboot");
          }
          assertFalse(load.servedMore().isEmpty());
          // A request that the load balancer sent to this host earlier must finish first.
          load.ignoreFailuresSoFar();
          host.powerOff();
          if (host.equals(engineWorker)) {
            // If Docker Engine returns before gossip has dropped it, it starts no task for 30 s.
            Poller.assertStaysTrue(
                "the run waits for the node",
                Duration.ofSeconds(7),
                () -> !Files.readString(manager.log("maintain")).contains("restored"));
          }
          host.powerOn();
          boot(host, hosts);
          host.engine().of(EngineKind.NEWER).start();
          if (!host.equals(engineWorker)) {
            host.daemon().start();
          }
          assertFalse(load.servedMore().isEmpty());
        }

        lab.journal().step("the client died with its host");
        swarm.awaitReady(manager);
        Process resumed = maintain(manager, "--resume");
        assertTrue(resumed.waitFor(LIMIT));
        assertEquals(0, resumed.exitValue(), Files.readString(manager.log("maintain")));
        assertFalse(load.servedMore().isEmpty());
      }

      for (Host host : hosts) {
        assertEquals(host + "\n", Files.readString(upgrades(host)), "the command ran once");
      }
      List<String> after = engineVersions(manager);
      lab.journal().step("engines: " + before + " became " + after);
      assertEquals(3, after.size());
      assertTrue(after.stream().noneMatch(before::contains), after::toString);
      assertEquals(List.of("Active", "Active", "Active"), nodes(manager, "{{.Availability}}"));
      assertEquals(List.of("pinned.1 worker1"), swarm.placement("pinned"));
      assertUsageOfNativeNodes(manager);
      assertTrue(manager.swarm("stack", "logs", "site").ok().contains("| serving\n"));
    }
  }

  /** Gives the host what a real boot would: a new boot ID and an SSH server. */
  private static void boot(Host host, List<Host> all) throws IOException {
    host.renewBootId();
    for (String key : List.of("key", "host_key")) {
      Files.deleteIfExists(host.disk().resolve(key));
    }
    Files.deleteIfExists(host.log("sshd"));
    SshHost.start(host);
    StringBuilder settings =
        new StringBuilder(
            "UserKnownHostsFile /dev/null\nStrictHostKeyChecking no\nLogLevel ERROR\n");
    all.forEach(each -> settings.append("IdentityFile " + each.disk().resolve("key") + "\n"));
    Path file = Files.writeString(host.disk().resolve("ssh_config"), settings);
    host.run("mount", "--bind", file.toString(), "/etc/ssh/ssh_config").ok();
  }

  private static void deploy(Host manager, SwarmDriver swarm) {
    create(
        manager,
        "--name web --replicas 3 --publish 8080:80 --update-order start-first --update-monitor 1s"
            + " --update-parallelism 0 --health-interval 1s --health-cmd true",
        SERVER);
    create(
        manager,
        "--name pinned --constraint node.hostname==worker1 --stop-grace-period 1s",
        "sleep 100000");
    swarm.awaitReplicas("web", 3);
    swarm.awaitReplicas("pinned", 1);
  }

  private static void create(Host manager, String flags, String script) {
    String command = "service create -d --label com.docker.stack.namespace=site " + flags;
    List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
    words.addAll(List.of("busybox", "sh", "-c", script));
    manager.swarm(words.toArray(String[]::new)).ok();
  }

  private static Process maintain(Host manager, String... flags) {
    List<String> words =
        new ArrayList<>(List.of(DaemonProcess.program().toString(), "node", "maintain"));
    words.addAll(List.of(flags));
    words.addAll(List.of("--ssh-user", "root", "--run", UPGRADE));
    return manager.start(
        words, Map.of("SWARM_HOST", manager.daemon().url()), manager.log("maintain"));
  }

  private static void awaitOutput(Host manager, String line) {
    Poller.await(line, LIMIT, () -> Files.readString(manager.log("maintain")).contains(line));
  }

  /** Acts as a load balancer in front of the routing mesh. */
  private static void sendTo(HttpLoadController load, List<Host> hosts) throws IOException {
    load.to(hosts.stream().map(host -> host.address() + ":8080").toList());
  }

  private static boolean isServedWithoutFailure(HttpLoadController load) throws IOException {
    load.ignoreFailuresSoFar();
    Poller.pause(Duration.ofSeconds(1));
    HttpLoadController.RequestTotals totals = load.tally();
    return totals.served() > 0 && totals.failed() == 0;
  }

  private static void assertUsageOfNativeNodes(Host manager) throws IOException {
    JsonNode nodes = Json.parse(manager.swarm("stats", "--format", "json").ok()).path("Nodes");
    assertTrue(
        nodes.valueStream().anyMatch(node -> node.path("Tasks").asInt() > 0), nodes::toString);
    for (JsonNode node : nodes) {
      if (node.path("Tasks").asInt() == 0) {
        continue;
      }
      if (node.path("Name").asText().equals("worker0")) {
        assertEquals("unsupported", node.path("Status").asText());
      } else {
        assertEquals(node.path("Tasks"), node.path("SampledTasks"), node::toString);
        assertTrue(node.path("Usage").path("MemoryBytes").asLong() > 0, node::toString);
      }
    }
  }

  private static Path upgrades(Host host) {
    return host.disk().resolve("upgrades");
  }

  private static List<String> engineVersions(Host manager) {
    return nodes(manager, "{{.EngineVersion}}");
  }

  private static List<String> nodes(Host manager, String format) {
    return manager.swarm("node", "ls", "--format", format).ok().lines().toList();
  }
}
