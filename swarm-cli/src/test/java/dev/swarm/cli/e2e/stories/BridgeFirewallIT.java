package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static dev.swarm.cli.e2e.stories.ReachabilityProbes.answer;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.worker.driver.docker.DockerEngine;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A neighbour on the LAN routes to the default bridge, which has a task and another container. */
@NeedsHosts
@FullSuiteOnly
final class BridgeFirewallIT {
  private static final String PORT = "--publish=mode=host,published=8080,target=80";
  private static final String SERVERS = "busybox httpd -p 81; exec busybox httpd -f -p 80";

  @ParameterizedTest
  @EnumSource(names = {"STOCK", "NEWER"})
  void neighbourReachesOnlyTheTasksPublishedPort(EngineKind kind) {
    try (TestEnvironment lab = TestEnvironment.open("bridge-firewall-" + kind.ordinal())) {
      Host node = lab.host("manager0");
      Host router = lab.host("router");
      EchoClient neighbour = EchoClient.from(router);
      node.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1");
      node.engine().of(kind);
      SwarmDriver swarm = SwarmSetup.start(node);
      // The policy of a host that forwarded packets before the engine started.
      node.run("iptables", "-P", "FORWARD", "ACCEPT").ok();
      node.swarm(
              "service",
              "create",
              "-d",
              "--name=web",
              "--stop-signal=KILL",
              PORT,
              "busybox",
              "sh",
              "-c",
              SERVERS)
          .ok();
      swarm.awaitReplicas("web", 1);
      String container = node.docker("ps", "-q", "--filter=name=web.1").line();
      String task = addressOf(node, container);
      String other = startStandalone(node, "other");
      router.run("ip", "route", "add", task, "via", node.address()).ok();
      router.run("ip", "route", "add", other, "via", node.address()).ok();

      lab.journal().step("the task is closed, except for its published port");
      answer(neighbour, "tcp", node.address(), 8080);
      answer(EchoClient.from(node), "tcp", task, 81);
      node.docker("exec", "other", "busybox", "ping", "-c1", task).ok();
      node.docker("exec", container, "busybox", "ping", "-c1", router.address()).ok();
      assertClosed(neighbour, task);
      if (node.docker("version", "--format={{lt .Server.Version \"28\"}}").line().equals("false")) {
        assertEquals(1, node.run("nft", "list", "table", "inet", "swarm_bridges").code());
        return;
      }
      answer(neighbour, "tcp", other, 81);

      lab.journal().step("the rules return after a flush, and outlive the daemon");
      node.run("nft", "delete", "table", "inet", "swarm_bridges").ok();
      Poller.await(
          "the rules are back",
          LIMIT,
          () -> node.run("nft", "list", "ruleset").ok().contains("to_task"));
      node.daemon().stop();
      assertClosed(neighbour, task);
      node.daemon().start();

      lab.journal().step("another container that gets the task's address is not affected");
      node.swarm("service", "rm", "web").ok();
      Poller.await(
          "the task has ended",
          LIMIT,
          () -> node.docker("ps", "-aq", "--filter=name=web.").ok().isBlank());
      assertEquals(task, startStandalone(node, "next"));
      answer(neighbour, "tcp", task, 81);
    }
  }

  private static void assertClosed(EchoClient neighbour, String task) {
    new ReachabilityProbes()
        .blocked("neighbour", neighbour, "tcp", task, 80)
        .blocked("neighbour", neighbour, "tcp", task, 81)
        .assertAllBlocked();
  }

  private static String startStandalone(Host node, String name) {
    node.docker("run", "-d", "--stop-signal=KILL", "--name", name, "busybox", "sh", "-c", SERVERS)
        .ok();
    return addressOf(node, name);
  }

  private static String addressOf(Host node, String container) {
    String format = "--format={{.NetworkSettings.Networks.bridge.IPAddress}}";
    return node.docker("inspect", format, container).line();
  }
}
