package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Host addresses, node-local networks and attachment options, on an old and a new engine. */
@NeedsHosts
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@FullSuiteOnly
final class NetworkOptionsIT {
  private static final String LOOPBACK = "127.0.0.1";

  private final TestEnvironment testEnvironment = TestEnvironment.open("network-options");
  private final Host manager = testEnvironment.host("manager0");
  private final Host newer = testEnvironment.host("worker0");
  private final Host client = testEnvironment.host("client");
  private final List<Host> nodes = List.of(manager, newer);

  @BeforeAll
  void startServices() {
    manager.engine().of(EngineKind.STOCK);
    SwarmDriver swarm = SwarmSetup.start(manager, newer);
    for (Host node : nodes) {
      // The macvlan network shares the LAN of the nodes and the client.
      String range = node == manager ? "10.89.0.64/28" : "10.89.0.80/28";
      String config =
          "--subnet 10.89.0.0/24 --gateway 10.89.0.254 -o parent=eth0 --ip-range " + range;
      node.daemon().docker(words("network create --config-only " + config + " base")).ok();
    }
    docker("network create -d macvlan --scope swarm --attachable --config-from base campus").ok();
    docker("network create -d bridge --scope swarm back").ok();
    docker("network create -d overlay --attachable mesh").ok();
    docker("network create -d overlay front").ok();
    create(
        "web -p 8080:80 --network campus"
            + " --network name=mesh,driver-opt=com.docker.network.endpoint.ifname=data"
            + " --network name=front,driver-opt=com.docker.network.endpoint.ifname=front0");
    create(
        "db --network back -p 8081:80 -p mode=host,target=80 -p 127.0.0.1:5432:80"
            + " -p mode=host,host_ip=127.0.0.1,published=5433,target=80");
    create("plain -p mode=host,host_ip=127.0.0.1,published=5434,target=80");
    List.of("web", "db", "plain").forEach(service -> swarm.awaitReplicas(service, nodes.size()));
  }

  @AfterAll
  void close() {
    testEnvironment.close();
  }

  private static String[] words(String line) {
    return line.split(" ");
  }

  private CommandResult docker(String line) {
    return manager.daemon().docker(words(line));
  }

  private void create(String nameAndOptions) {
    String command =
        "service create -d --mode global --no-resolve-image --name %s busybox httpd -f -h /www"
            .formatted(nameAndOptions);
    manager.swarm(words(command)).ok();
  }

  private static boolean answers(Host from, String address, int port) {
    String get = "exec 3<>/dev/tcp/$0/$1 && printf 'GET / HTTP/1.0\\r\\n\\r\\n' >&3 && cat <&3";
    return from.run("timeout", "3", "bash", "-c", get, address, Integer.toString(port))
        .out()
        .contains("200 OK");
  }

  private static void awaitAnswer(Host from, String address, int port) {
    Poller.await(
        address + ":" + port + " answers " + from, LIMIT, () -> answers(from, address, port));
  }

  private static String inTask(Host node, String service, String command) {
    String container = node.docker("ps", "-q", "--filter", "name=^" + service + "\\.").line();
    return node.docker("exec", container, "sh", "-c", command).ok();
  }

  @Test
  void theDefaultRouteStaysOnIngressNextToAMacvlanOrABridge() {
    for (Host node : nodes) {
      String routes = inTask(node, "web", "busybox ip route");
      assertTrue(routes.contains("10.89.0.0/24"), routes);
      for (String service : List.of("web", "db")) {
        String gateway = inTask(node, service, "busybox ip route | busybox grep default");
        assertTrue(gateway.startsWith("default via 10."), gateway);
      }
      awaitAnswer(client, node.address(), 8081);
    }
  }

  @Test
  void tasksOnTheClientsLanAnswerOnTheirPublishedPort() {
    for (Host node : nodes) {
      awaitAnswer(client, node.address(), 8080);
      // Each connection picks one of the two tasks at random.
      for (int i = 0; i < 8; i++) {
        assertTrue(answers(i % 2 == 0 ? client : node, node.address(), 8080), node::toString);
      }
    }
  }

  @Test
  void aContainerRunsOnAttachableBridgeAndMacvlanNetworks() {
    docker("network create -d bridge --scope swarm --attachable --subnet 192.0.2.0/24 spare").ok();
    Concurrently.forEach(
        nodes,
        node -> {
          String run = "run --rm --network %s busybox busybox ip -o -4 addr";
          String bridged = node.daemon().docker(words(run.formatted("spare --ip 192.0.2.9"))).ok();
          assertTrue(bridged.contains(" 192.0.2.9/24 "), bridged);
          String onLan = node.daemon().docker(words(run.formatted("campus"))).ok();
          assertTrue(onLan.contains(" 10.89.0."), onLan);
        });
    Poller.await("the network is unused", LIMIT, () -> docker("network rm spare").succeeded());
  }

  @Test
  void anOverlayInterfaceHasTheRequestedName() {
    for (Host node : nodes) {
      String addresses = inTask(node, "web", "busybox ip -o -4 addr");
      assertTrue(addresses.contains(" front0 "), addresses);
    }
    String route = inTask(newer, "web", "busybox ip route | busybox grep 'dev data '");
    assertTrue(route.startsWith("10."), route);
  }

  @Test
  void aHostPortWithoutANumberGetsAFreePort() {
    for (Host node : nodes) {
      String ports =
          manager
              .swarm(
                  "service",
                  "ps",
                  "db",
                  "--filter",
                  "node=" + node.name(),
                  "--format",
                  "{{.Ports}}")
              .line();
      Matcher free = Pattern.compile("\\*:(\\d+)->80/tcp").matcher(ports);
      assertTrue(free.find(), ports);
      awaitAnswer(client, node.address(), Integer.parseInt(free.group(1)));
    }
  }

  @Test
  void aPortOnLoopbackStaysThereAfterAnUpdateByTheDockerClient() {
    String tasks = docker("service ps -q db").ok();
    docker("service update -d --label-add changed=yes db").ok();
    String listed = manager.swarm(words("service ls --filter name=db --format {{.Ports}}")).line();
    assertEquals("*:8081->80/tcp, 127.0.0.1:5432->80/tcp", listed);
    for (Host node : nodes) {
      Concurrently.forEach(
          List.of(5432, 5433, 5434),
          port -> {
            awaitAnswer(node, LOOPBACK, port);
            assertFalse(answers(client, node.address(), port), node + ":" + port);
          });
    }
    assertEquals(tasks, docker("service ps -q db").ok(), "the update replaced tasks");
  }

  @Test
  void inspectShowsAnAliasFromNetworkConnect() {
    for (Host node : nodes) {
      node.daemon().docker(words("run -d --name own busybox sleep 1000")).ok();
      node.daemon().docker(words("network connect --alias other mesh own")).ok();
      String format = "{{index .NetworkSettings.Networks.mesh.Aliases 0}}";
      assertEquals("other", node.daemon().docker("inspect", "--format", format, "own").line());
    }
  }

  @Test
  void ipv6OnAnOverlayGivesAWarning() {
    CommandResult created = manager.swarm(words("network create --ipv6 six"));
    assertTrue(
        created.succeeded() && created.err().contains("IPv6 has no effect"), created::toString);
  }
}
