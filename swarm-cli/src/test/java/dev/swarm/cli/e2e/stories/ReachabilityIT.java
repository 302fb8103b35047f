package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.stories.ReachabilityProbes.answer;

import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.SharedFixture;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.core.network.view.Ipv4;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests network isolation: which clients can reach which servers, on two nodes with different
 * Docker Engine versions.
 */
@NeedsHosts
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@FullSuiteOnly
final class ReachabilityIT {
  /** Every container listens on two ports. Port 81 is never published. */
  private static final String SERVER =
      "trap 'exit 0' TERM; httpd -p 81 -h /www; httpd -f -p 80 -h /www & wait";

  private static final String OUTSIDE = "outside client";
  private static final String HOST = "host";
  private static final String WEB = "task with a published port";
  private static final String WORKER = "task without a published port";
  private static final String INTERNAL = "task on an internal network";
  private static final String PLAIN = "plain container";

  private record Target(String address, int port, Set<String> reachedBy) {}

  @RegisterExtension
  final SharedFixture fixture = new SharedFixture("reachability", this::startServers);

  private Host older;
  private Host newer;
  private Host client;
  private List<Host> nodes;

  @SharedFixture.Initializer
  private void startServers(TestEnvironment testEnvironment) {
    older = testEnvironment.host("older");
    newer = testEnvironment.host("newer");
    client = testEnvironment.host("client");
    nodes = List.of(older, newer);
    older.engine().of(EngineKind.STOCK);
    // As on a freshly booted host, where the engine then sets the FORWARD policy to DROP.
    nodes.forEach(node -> node.run("sysctl", "-w", "net.ipv4.ip_forward=0").ok());
    Concurrently.run(
        () -> SwarmDriver.init(older),
        () -> {
          newer.engine().start();
          newer.daemon().start("--engine", newer.engine().url(), "--publish-ipv6");
        });
    SwarmDriver swarm = SwarmDriver.of(older);
    newer.swarm("join", "--token", swarm.workerToken(), swarm.endpoint()).ok();
    swarm.awaitReady(newer);

    for (String network : List.of("front", "back", "--internal cellar")) {
      older.daemon().docker(("network create -d overlay " + network).split(" ", -1)).ok();
    }
    Map<String, String> services =
        Map.of(
            "web", "--network front -p 8080:80",
            "api", "--network back -p 8090:80 -p 127.0.0.1:5432:80",
            "worker", "--network front",
            "store", "--network cellar");
    String create = "service create -d --no-resolve-image --mode global --name ";
    services.forEach((name, options) -> older.swarm(serve(create + name + " " + options)).ok());
    Concurrently.forEach(
        nodes,
        node -> {
          node.docker("network", "create", "private").ok();
          node.docker("network", "create", "--internal", "sealed").ok();
          node.docker(serve("run -d --name plain -p 7000:80")).ok();
          node.docker(serve("run -d --name private --network private")).ok();
          node.docker(serve("run -d --name sealed --network sealed")).ok();
        });
    services.keySet().forEach(name -> swarm.awaitReplicas(name, nodes.size()));
  }

  private static String[] serve(String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
    words.addAll(List.of("busybox", "sh", "-c", SERVER));
    return words.toArray(String[]::new);
  }

  private static String inspect(Host node, String name, String format) {
    String id = node.docker("ps", "-q", "--filter", "name=^/?" + name).line();
    return node.docker("inspect", "--format", format, id).line();
  }

  private static EchoClient from(Host node, String container) {
    return EchoClient.from(node, Long.parseLong(inspect(node, container, "{{.State.Pid}}")));
  }

  private static String address(Host node, String container, String network) {
    String format = "{{(index .NetworkSettings.Networks \"" + network + "\").IPAddress}}";
    return Ipv4.of(inspect(node, container, format)).toString();
  }

  private List<Target> targets(Host node) {
    Set<String> nobody = Set.of();
    List<Target> targets = new ArrayList<>();
    for (Host each : nodes) {
      targets.add(new Target(each.address(), 8080, Set.of(OUTSIDE, HOST, WEB, WORKER, PLAIN)));
      targets.add(new Target(each.address(), 81, nobody));
      targets.add(new Target(each.address(), 5432, nobody));
      targets.add(new Target(address(each, "api", "ingress"), 81, nobody));
      targets.add(new Target(address(each, "api", "ingress"), 80, nobody));
      targets.add(new Target(address(each, "api", "back"), 81, nobody));
      targets.add(new Target(address(each, "web", "front"), 81, Set.of(WEB, WORKER)));
      targets.add(new Target(address(each, "store", "cellar"), 81, Set.of(INTERNAL)));
    }
    targets.add(new Target("127.0.0.1", 5432, Set.of(HOST)));
    targets.add(new Target("169.254.66.2", 5432, Set.of(HOST)));
    targets.add(new Target(address(node, "plain", "bridge"), 81, Set.of(HOST, PLAIN)));
    targets.add(new Target(address(node, "private", "private"), 81, Set.of(HOST)));
    return targets;
  }

  private void assertMatrix(Host node) {
    // The client knows the node's private networks, and routes them to the node.
    for (String subnet : List.of("10.0.0.0/16", "172.16.0.0/12", "169.254.66.0/30")) {
      client.run("ip", "route", "replace", subnet, "via", node.address()).ok();
    }
    Map<String, EchoClient> sources =
        Map.of(
            OUTSIDE, EchoClient.from(client),
            HOST, EchoClient.from(node),
            WEB, from(node, "web"),
            WORKER, from(node, "worker"),
            INTERNAL, from(node, "store"),
            PLAIN, from(node, "plain"));
    List<Target> targets = targets(node);
    for (Target target : targets) {
      sources.forEach((name, source) -> {
        if (target.reachedBy().contains(name)) {
          answer(source, "tcp", target.address(), target.port());
        }
      });
    }
    EchoClient web = from(node, "web");
    answer(web, "tcp", node.address(), 7000);
    String encrypted = address(node, "sealed", "sealed");
    answer(from(node, "sealed"), "tcp", encrypted, 81);

    ReachabilityProbes reachabilityProbes =
        new ReachabilityProbes().blocked(WEB, web, "tcp", encrypted, 81);
    for (Target target : targets) {
      sources.forEach((name, source) -> {
        if (!target.reachedBy().contains(name)) {
          reachabilityProbes.blocked(name, source, "tcp", target.address(), target.port());
        }
      });
    }
    reachabilityProbes.assertAllBlocked();
  }

  @Test
  void onlyAllowedConnectionsSucceedWithTheOlderDockerVersion() {
    assertMatrix(older);
  }

  @Test
  void onlyAllowedConnectionsSucceedWithTheNewerDockerVersion() {
    assertMatrix(newer);
  }

  @Test
  void ipv6ClientsReachOnlyANodeThatOptedInAndObeyDockerUser() {
    Map.of(older, "fd89::1", newer, "fd89::2", client, "fd89::3")
        .forEach((host, address) ->
            host.run("ip", "address", "add", address + "/64", "dev", "eth0", "nodad").ok());
    EchoClient outside = EchoClient.from(client);
    answer(outside, "tcp", "fd89::2", 8080);

    String rule = "DOCKER-USER -i eth0 -p tcp --dport 8080 -j DROP";
    newer.run("sh", "-c", "ip6tables -I " + rule).ok();

    answer(outside, "tcp", "fd89::2", 8090);
    new ReachabilityProbes()
        .blocked(OUTSIDE, outside, "tcp", "fd89::2", 8080)
        .blocked(OUTSIDE, outside, "tcp", "fd89::2", 5432)
        .blocked(OUTSIDE, outside, "tcp", "fd89::1", 8090)
        .assertAllBlocked();
    newer.run("sh", "-c", "ip6tables -D " + rule).ok();
  }

  @Test
  void dockerUserChainRuleBlocksClientBeforeAndAfterEngineRestart() {
    String rule = "DOCKER-USER -i eth0 -p tcp --dport 8080 -j DROP -s " + client.address();
    nodes.forEach(node -> node.run("sh", "-c", "iptables -I " + rule).ok());
    assertOnlyPort8080IsBlocked();

    Concurrently.forEach(
        nodes,
        node -> {
          node.engine().stop();
          node.engine().startAgain();
          node.docker("start", "plain", "private", "sealed").ok();
        });
    // The engine briefly removes its jump to DOCKER-USER whenever it creates a network.
    SwarmDriver.awaitContainers(Map.of(older, 4, newer, 4));

    assertOnlyPort8080IsBlocked();
    nodes.forEach(node -> node.run("sh", "-c", "iptables -D " + rule).ok());
  }

  private void assertOnlyPort8080IsBlocked() {
    ReachabilityProbes reachabilityProbes = new ReachabilityProbes();
    for (Host node : nodes) {
      answer(EchoClient.from(client), "tcp", node.address(), 8090);
      answer(EchoClient.from(node == older ? newer : older), "tcp", node.address(), 8080);
      reachabilityProbes.blocked(OUTSIDE, EchoClient.from(client), "tcp", node.address(), 8080);
    }
    reachabilityProbes.assertAllBlocked();
  }
}
