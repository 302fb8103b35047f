package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsKernel;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SharedFixture;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.network.view.PublishedPort.Transport;
import dev.swarm.core.store.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests overlay networks on three hosts with real kernel networking: task-to-task traffic, VIPs,
 * published ports and client IP preservation. Containers are plain namespaces, with no engine. A
 * fourth host is outside the swarm.
 */
@NeedsKernel
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@FullSuiteOnly
final class OverlayKernelIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String BACK = "backnetwork01";
  private static final String INGRESS = "ingressnet001";
  private static final ServiceId WEB = new ServiceId("web");
  private static final String VIRTUAL = "10.20.1.100";
  private static final int PUBLISHED = 8080;
  private static final long BULK = 40L << 20;

  @RegisterExtension
  final SharedFixture fixture = new SharedFixture("overlay-kernel", this::startHosts);

  private final Map<String, OverlayNode> nodes = new HashMap<>();
  private Host stranger;
  private long index;

  /** The view that all nodes have between tests. */
  private NetworkView base;

  @SharedFixture.Initializer
  private void startHosts(TestEnvironment testEnvironment) throws IOException {
    for (String name : List.of("alpha", "beta", "gamma")) {
      nodes.put(name, new OverlayNode(testEnvironment.host(name), new NodeId(name + "000001")));
      fixture.onClose(node(name)::close);
    }
    stranger = testEnvironment.host("stranger");
    plugged("alpha", "one", 5);
    plugged("beta", "two", 6);
    base = view(everybody(), Map.of("one", 5, "two", 6));
    apply(base);
    Concurrently.run(() -> attach("alpha", "one", 5), () -> attach("beta", "two", 6));
  }

  @AfterEach
  void restoreView() {
    Concurrently.forEach(nodes.values(), node -> node.restore(base));
  }

  private OverlayNode node(String name) {
    return Optional.ofNullable(nodes.get(name)).orElseThrow();
  }

  private void plugged(String node, String task, int host) {
    node(node).expect(BACK, Ipv4.of("10.20.1." + host), task + "b");
    node(node).expect(INGRESS, Ipv4.of("10.20.0." + host), task + "i");
  }

  /**
   * Attaches a container as the engine would, with its default route through the ingress network.
   */
  private void attach(String node, String task, int host) {
    node(node).plug(task, task + "b", Ipv4.of("10.20.1." + host), "eth0", 24);
    node(node).plug(task, task + "i", Ipv4.of("10.20.0." + host), "eth1", 24);
    String gateway = "10.20.0." + (200 + node(node).host().address().charAt(8) - '0');
    node(node).inContainer(task, "ip", "route", "add", "default", "via", gateway).ok();
    node(node).serve(task);
  }

  private List<Host> everybody() {
    return nodes.values().stream().map(OverlayNode::host).toList();
  }

  private NetworkView view(List<Host> members, Map<String, Integer> tasks) {
    SortedMap<String, NetworkState> networks = new TreeMap<>();
    networks.put(BACK, network(1, BACK, members, tasks));
    networks.put(INGRESS, network(0, INGRESS, members, tasks));
    return new NetworkView(++index, networks);
  }

  private NetworkState network(
      int number, String id, List<Host> members, Map<String, Integer> tasks) {
    NetworkShape shape =
        new NetworkShape(
            id,
            id,
            List.of(Ipv4Prefix.of("10.20." + number + ".0/24")),
            5000 + number,
            OptionalInt.empty(),
            number == 0,
            false);
    Table.Builder<NodeId, NetworkNode> all = Table.<NodeId, NetworkNode>empty().edit();
    for (Host host : members) {
      NodeId node = new NodeId(host.name() + "000001");
      int place = 200 + host.address().charAt(8) - '0';
      all.put(
          node,
          new NetworkNode(
              node,
              Ipv4.of(host.address()),
              Optional.of(Ipv4.of("10.20." + number + "." + place))));
    }
    Table.Builder<TaskId, NetworkEndpoint> endpoints =
        Table.<TaskId, NetworkEndpoint>empty().edit();
    tasks.forEach((task, host) -> endpoints.put(new TaskId(task), endpoint(number, task, host)));
    NetworkService service =
        new NetworkService(
            WEB,
            "web",
            number == 0 ? Optional.empty() : Optional.of(Ipv4.of(VIRTUAL)),
            number == 0
                ? List.of(
                    new PublishedPort(Transport.TCP, PUBLISHED, OverlayNode.PORT),
                    new PublishedPort(Transport.UDP, PUBLISHED, OverlayNode.PORT))
                : List.of());
    Table.Builder<ServiceId, NetworkService> services =
        Table.<ServiceId, NetworkService>empty().edit();
    services.put(WEB, service);
    return new NetworkState(shape, endpoints.build(), services.build(), all.build());
  }

  private static NetworkEndpoint endpoint(int network, String task, int host) {
    String node = task.equals("one") ? "alpha000001" : "beta000001";
    return new NetworkEndpoint(
        new TaskId(task),
        Ipv4.of("10.20." + network + "." + host),
        new NodeId(node),
        WEB,
        List.of(task),
        List.of(),
        false,
        true);
  }

  private static Set<String> answers(EchoClient echoClient, String address, int port, boolean udp) {
    return echoClient.replies(udp ? "udp" : "tcp", address, port, 16);
  }

  @Test
  void tasksReachEachOtherByTheirOwnAddresses() {
    EchoClient one = EchoClient.from(node("alpha"), "one");
    EchoClient two = EchoClient.from(node("beta"), "two");

    assertEquals("two 10.20.1.5", one.tcp("10.20.1.6", 80).line());
    assertEquals("one 10.20.1.6", two.tcp("10.20.1.5", 80).line());
    assertEquals("two 10.20.1.5", one.udp("10.20.1.6", 80).line());
    assertEquals(BULK, one.bulk("10.20.1.6", 80, BULK));
  }

  @Test
  void vipReachesAllTasksAndPreservesClientIp() {
    // A task that reaches itself sees its node's address, so that the reply returns via the node.
    assertEquals(
        new TreeSet<>(List.of("one 10.20.1.201", "two 10.20.1.5")),
        answers(EchoClient.from(node("alpha"), "one"), VIRTUAL, 80, false));
    assertEquals(
        new TreeSet<>(List.of("one 10.20.1.6", "two 10.20.1.202")),
        answers(EchoClient.from(node("beta"), "two"), VIRTUAL, 80, true));
    assertEquals(BULK, EchoClient.from(node("alpha"), "one").bulk(VIRTUAL, 80, BULK));
    assertEquals(BULK, EchoClient.from(node("alpha"), "one").bulk(VIRTUAL, 80, BULK));
  }

  @Test
  void publishedPortRespondsOnEveryNodeAndPreservesClientIp() {
    EchoClient outside = EchoClient.from(stranger);
    TreeSet<String> wanted =
        new TreeSet<>(List.of("one " + stranger.address(), "two " + stranger.address()));
    for (OverlayNode entry : nodes.values()) {
      String address = entry.host().address();
      assertEquals(wanted, answers(outside, address, PUBLISHED, false), entry.host().name());
      assertEquals(wanted, answers(outside, address, PUBLISHED, true), entry.host().name());
      assertEquals(BULK, outside.bulk(address, PUBLISHED, BULK));
    }
  }

  @Test
  void theNodeItselfReachesItsPublishedPorts() {
    Host gamma = node("gamma").host();
    TreeSet<String> wanted =
        new TreeSet<>(List.of("one " + gamma.address(), "two " + gamma.address()));

    assertEquals(wanted, answers(EchoClient.from(gamma), "127.0.0.1", PUBLISHED, false));
    assertEquals(wanted, answers(EchoClient.from(gamma), gamma.address(), PUBLISHED, false));
  }

  @Test
  void aTaskReachesPublishedPortsToo() {
    EchoClient one = EchoClient.from(node("alpha"), "one");
    for (OverlayNode entry : nodes.values()) {
      Set<String> seen = answers(one, entry.host().address(), PUBLISHED, false);
      assertEquals(2, seen.size(), seen::toString);
    }
  }

  @Test
  void sameSourcePortViaTwoNodesGivesTwoConnections() {
    // Both connections are open concurrently and go to the same task.
    apply(view(everybody(), Map.of("two", 6)));

    List<String> call = new ArrayList<>(ExternalCommands.java(FixedSourcePortClient.class));
    call.addAll(List.of("5555", Integer.toString(PUBLISHED)));
    call.addAll(List.of(node("alpha").host().address(), node("gamma").host().address()));
    String answers = stranger.run(call.toArray(String[]::new)).ok();

    assertEquals(("two " + stranger.address() + "\n").repeat(2), answers);
  }

  private void apply(NetworkView next) {
    Concurrently.forEach(nodes.values(), node -> node.apply(next));
  }

  @Test
  void framesFromOutsideTheSwarmAreDropped() {
    OverlayNode alpha = node("alpha");
    String echoes = "grep ^Icmp: /proc/net/snmp | tail -n 1 | cut -d ' ' -f 10";
    stranger
        .run(
            "sh",
            "-c",
            "ip link add foreign type vxlan id 5001 dstport 4789 remote "
                + alpha.host().address()
                + " && ip addr add 10.20.1.77/24 dev foreign && ip link set foreign up"
                + " && ip neigh add 10.20.1.5 lladdr 02:42:0a:14:01:05 dev foreign")
        .ok();
    List<Host> withStranger = new ArrayList<>(everybody());
    withStranger.add(stranger);

    alpha.apply(view(withStranger, Map.of("one", 5, "two", 6)));
    long before = count(alpha.inContainer("one", "sh", "-c", echoes));
    stranger.run("busybox", "ping", "-c", "2", "-i", "0.1", "-W", "1", "10.20.1.5");
    long asNode = count(alpha.inContainer("one", "sh", "-c", echoes));
    alpha.apply(base);
    stranger.run("busybox", "ping", "-c", "2", "-i", "0.1", "-W", "1", "10.20.1.5");
    long asStranger = count(alpha.inContainer("one", "sh", "-c", echoes));

    assertTrue(asNode > before, "a node's frames arrive");
    assertEquals(asNode, asStranger, "a stranger's do not");
    stranger.run("ip", "link", "delete", "foreign").ok();
  }

  private static long count(CommandResult commandResult) {
    return Long.parseLong(commandResult.line());
  }

  @Test
  void manuallyRemovedRulesAndLinksAreRestored() {
    OverlayNode alpha = node("alpha");
    String back = alpha.namespaceOf(BACK);
    alpha.whilePaused(() -> {
      alpha.host().run("nft", "flush", "ruleset").ok();
      alpha.inContainer(back, "nft", "flush", "ruleset").ok();
      alpha
          .host()
          .run("bridge", "-n", back, "fdb", "del", "02:42:0a:14:01:06", "dev", "vxlan0", "self")
          .ok();
      alpha.host().run("ip", "-n", alpha.namespaceOf(INGRESS), "link", "set", "br0", "down").ok();
      alpha.host().run("ip", "link", "delete", "swing0").ok();
      assertFalse(alpha.kernelMatches(base));
    });

    Poller.await("it is repaired", LIMIT, () -> alpha.kernelMatches(base));

    assertEquals("two 10.20.1.5", EchoClient.from(alpha, "one").tcp("10.20.1.6", 80).line());
    assertEquals(
        "10.89.0.4",
        EchoClient.from(stranger).tcp(alpha.host().address(), PUBLISHED).line().split(" ", -1)[1]);
  }

  @Test
  void udpFlowMovesToAnotherBackendAfterItsBackendIsRemoved() throws Exception {
    OverlayNode alpha = node("alpha");
    Path log = alpha.host().log("datagrams");
    String send =
        "exec 3<>/dev/udp/$0/80; for i in {1..400}; do echo x >&3;"
            + " timeout 0.3 head -n 1 <&3; sleep 0.05; done";
    Process sender =
        alpha
            .host()
            .start(
                List.of("nsenter", "--net=/run/netns/one", "--", "bash", "-c", send, VIRTUAL),
                Map.of(),
                log);
    try {
      Poller.await("it is answered", LIMIT, () -> Files.readString(log).contains("\n"));
      String first = Files.readString(log).lines().findFirst().orElseThrow().split(" ", -1)[0];
      String other = first.equals("one") ? "two" : "one";
      int host = other.equals("one") ? 5 : 6;

      alpha.apply(view(everybody(), Map.of(other, host)));

      Poller.await(
          "the same socket is answered by the other",
          LIMIT,
          () -> Files.readString(log).contains(other + " "));
    } finally {
      sender.descendants().forEach(ProcessHandle::destroyForcibly);
      sender.destroyForcibly();
    }
  }

  @Test
  void unansweredConnectionToDeadBackendGoesToAnother() {
    OverlayNode alpha = node("alpha");
    String inside = "--net=/run/netns/" + alpha.namespaceOf(BACK);
    alpha.apply(view(everybody(), Map.of("two", 6)));
    node("beta").host().partition();
    var call =
        CompletableFuture.supplyAsync(
            () -> EchoClient.from(alpha, "one").tcp(VIRTUAL, 80), Thread::startVirtualThread);
    Poller.await(
        "it waits",
        LIMIT,
        () ->
            alpha
                .host()
                .run("nsenter", inside, "conntrack", "-L", "-d", VIRTUAL)
                .ok()
                .contains("SYN_SENT"));
    alpha.apply(view(everybody(), Map.of("one", 5)));
    assertEquals("one", call.join().line().split(" ", -1)[0]);

    node("beta").host().heal();
    // An ARP request that the partition left unanswered would delay the next test's first packets.
    alpha.host().run("ip", "neighbour", "flush", "dev", "eth0").ok();
  }

  @Test
  void kernelConfigStaysInSyncWith1000Services() {
    OverlayNode gamma = node("gamma");
    NetworkState large =
        LargeNetwork.of(Optional.ofNullable(base.networks().get(BACK)).orElseThrow().nodes());

    gamma.apply(with(large));
    gamma.apply(with(LargeNetwork.withoutOneTask(large)));
    gamma.apply(with(large));
  }

  private NetworkView with(NetworkState more) {
    SortedMap<String, NetworkState> all = new TreeMap<>(base.networks());
    all.put(more.shape().id(), more);
    return new NetworkView(++index, all);
  }
}
