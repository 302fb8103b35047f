package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static dev.swarm.cli.e2e.stories.ReachabilityProbes.answer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.ExternalCommands;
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
import dev.swarm.core.network.view.MacAddress;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the firewall rules for the host and the ingress network, on two nodes without an engine.
 */
@NeedsKernel
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FirewallKernelIT {
  private static final String INGRESS = "ingressnet001";
  private static final String ALPHA_GATEWAY = "10.20.0.201";
  private static final String BETA_GATEWAY = "10.20.0.202";
  private static final String DOCKER_BALANCER = "10.20.0.77";
  private static final String SECOND_ADDRESS = "10.89.0.102";
  private static final String BLOCKED_CLIENT = "10.89.0.4";
  private static final List<String> PROTOCOLS = List.of("tcp", "udp");

  /** Every task listens on port 80, which the service "other" does not publish. */
  private record Task(String name, String service, String node, String address) {}

  private static final Task WEB = new Task("web", "web", "alpha", "10.20.0.5");
  private static final Task NEAR = new Task("near", "other", "alpha", "10.20.0.6");
  private static final Task FAR = new Task("far", "other", "beta", "10.20.0.7");
  private static final Task DB = new Task("db", "db", "beta", "10.20.0.8");
  private static final List<Task> TASKS = List.of(WEB, NEAR, FAR, DB);

  @RegisterExtension
  final SharedFixture fixture = new SharedFixture("firewall-kernel", this::startTasks);

  private final List<Process> servers = new ArrayList<>();
  private OverlayNode alpha;
  private OverlayNode beta;
  private Host client;
  private Host blockedClient;
  private EchoClient web;

  @SharedFixture.Initializer
  private void startTasks(TestEnvironment testEnvironment) throws IOException {
    alpha = new OverlayNode(testEnvironment.host("alpha"), new NodeId("alpha"));
    fixture.onClose(alpha::close);
    beta = new OverlayNode(testEnvironment.host("beta"), new NodeId("beta"));
    fixture.onClose(beta::close);
    client = testEnvironment.host("client");
    blockedClient = testEnvironment.host("blocked");
    web = EchoClient.from(alpha, WEB.name());
    // An engine's chains, with the rules of feature level 5 ahead of the administrator's rule.
    shell(
        alpha.host(),
        """
        sysctl -w net.ipv4.ip_forward=0
        iptables -N DOCKER-USER
        iptables -A FORWARD -j DOCKER-USER
        iptables -A DOCKER-USER -i swing0 -j ACCEPT
        iptables -A DOCKER-USER -o swing0 -j ACCEPT
        iptables -A DOCKER-USER -s %s -j DROP
        """
            .formatted(BLOCKED_CLIENT));
    imitateFirewalld(beta.host());
    shell(beta.host(), "ip addr add " + SECOND_ADDRESS + "/24 dev eth0");
    TASKS.forEach(task -> nodeOf(task).expect(INGRESS, Ipv4.of(task.address()), task.name()));
    Concurrently.forEach(List.of(alpha, beta), node -> node.apply(view()));
    for (Task task : TASKS) {
      OverlayNode node = nodeOf(task);
      node.plug(task.name(), task.name(), Ipv4.of(task.address()), "eth0", 24);
      node.inContainer(task.name(), "ip", "route", "add", "default", "via", gateway(node)).ok();
    }
    Concurrently.forEach(TASKS, task -> nodeOf(task).serve(task.name()));
  }

  /** Like firewalld, rejects forwarded traffic except from the interfaces of the zone "docker". */
  private static void imitateFirewalld(Host host) throws IOException {
    shell(
        host,
        """
        mount -t tmpfs tmpfs /usr/local/sbin
        nft add table inet firewalld
        nft 'add chain inet firewalld zones { type filter hook forward priority 10; policy drop; }'
        nft add rule inet firewalld zones ct state established,related accept
        nft add rule inet firewalld zones ct status dnat accept
        """);
    Files.writeString(
        host.file("/usr/local/sbin/firewall-cmd"),
        """
        #!/bin/sh
        case $1 in
          --get-zones) echo docker public trusted ;;
          --zone=docker) nft add rule inet firewalld zones iifname "${2#--add-interface=}" accept ;;
          *) exit 2 ;;
        esac
        """);
    shell(host, "chmod +x /usr/local/sbin/firewall-cmd");
  }

  @AfterEach
  void stopServers() {
    for (Process server : servers) {
      server.children().forEach(ProcessHandle::destroyForcibly);
      server.onExit().join();
    }
    servers.clear();
  }

  private static String shell(Host host, String script) {
    return host.run("sh", "-ec", script).ok();
  }

  private OverlayNode nodeOf(Task task) {
    return task.node().equals("alpha") ? alpha : beta;
  }

  private static String gateway(OverlayNode node) {
    return node.id().value().equals("alpha") ? ALPHA_GATEWAY : BETA_GATEWAY;
  }

  private static EchoClient fromIngress(OverlayNode node) {
    return EchoClient.from(node, node.namespaceOf(INGRESS));
  }

  private NetworkView view() {
    var nodes = Table.<NodeId, NetworkNode>empty().edit();
    for (OverlayNode node : List.of(alpha, beta)) {
      Ipv4 dataPath = Ipv4.of(node.host().address());
      nodes.put(
          node.id(), new NetworkNode(node.id(), dataPath, Optional.of(Ipv4.of(gateway(node)))));
    }
    var endpoints = Table.<TaskId, NetworkEndpoint>empty().edit();
    for (Task task : TASKS) {
      TaskId id = new TaskId(task.name());
      NodeId node = new NodeId(task.node());
      ServiceId service = new ServiceId(task.service());
      endpoints.put(
          id,
          new NetworkEndpoint(
              id, Ipv4.of(task.address()), node, service, List.of(), List.of(), false, true));
    }
    // The host "client" also plays a Docker Engine node, with its load balancer's address.
    NodeId docker = new NodeId("docker");
    TaskId balancer = new TaskId("balancer");
    nodes.put(docker, new NetworkNode(docker, Ipv4.of(client.address()), Optional.empty(), true));
    endpoints.put(
        balancer,
        new NetworkEndpoint(
            balancer,
            Ipv4.of(DOCKER_BALANCER),
            docker,
            ServiceId.NONE,
            List.of(),
            List.of(),
            false,
            false));
    var services = Table.<ServiceId, NetworkService>empty().edit();
    Map.of(
            "web",
            List.of(
                new PublishedPort(Transport.TCP, 53, 80), new PublishedPort(Transport.UDP, 53, 80)),
            "other",
            List.of(new PublishedPort(Transport.TCP, 9000, 81)),
            "db",
            List.of(
                new PublishedPort(Transport.TCP, 5432, 80, Optional.of(Ipv4.of("127.0.0.1"))),
                new PublishedPort(Transport.TCP, 5433, 80, Optional.of(Ipv4.of(SECOND_ADDRESS)))))
        .forEach((name, ports) ->
            services.put(
                new ServiceId(name),
                new NetworkService(new ServiceId(name), name, Optional.empty(), ports)));
    List<Ipv4Prefix> subnets = List.of(Ipv4Prefix.of("10.20.0.0/24"));
    NetworkShape shape =
        new NetworkShape(INGRESS, INGRESS, subnets, 5000, OptionalInt.empty(), true, false);
    NetworkState ingress =
        new NetworkState(shape, endpoints.build(), services.build(), nodes.build());
    return new NetworkView(1, new TreeMap<>(Map.of(INGRESS, ingress)));
  }

  private void serve(Host host, List<String> prefix, String name, int port) {
    Path log = host.log(name);
    List<String> command = new ArrayList<>(prefix);
    command.addAll(ExternalCommands.java(AddressEchoServer.class));
    command.addAll(List.of(name, Integer.toString(port)));
    servers.add(host.start(command, Map.of(), log));
    Poller.await(name + " listens", LIMIT, () -> Files.readString(log).contains("ready"));
  }

  @Test
  void theAdministratorsRulesApplyAfterAnUpgrade() {
    String entry = alpha.host().address();

    assertEquals("web " + client.address(), answer(EchoClient.from(client), "tcp", entry, 53));
    answer(EchoClient.from(blockedClient), "tcp", beta.host().address(), 53);
    new ReachabilityProbes()
        .blocked("blocked", EchoClient.from(blockedClient), "tcp", entry, 53)
        .assertAllBlocked();
    assertFalse(shell(alpha.host(), "iptables -S DOCKER-USER").contains("swing0"));
  }

  @Test
  void turningOnForwardingSetsTheDropPolicyOnlyForAnEngineThatUsesIptables() {
    assertTrue(shell(alpha.host(), "iptables -S FORWARD").startsWith("-P FORWARD DROP"));
    assertTrue(shell(beta.host(), "iptables -S FORWARD").startsWith("-P FORWARD ACCEPT"));
  }

  @Test
  void tasksReachOutsideServersThroughBothFirewalls() {
    serve(client, List.of(), "outside", 80);

    assertEquals("outside " + alpha.host().address(), answer(web, "tcp", client.address(), 80));
    assertEquals(
        "outside " + beta.host().address(),
        answer(EchoClient.from(beta, FAR.name()), "udp", client.address(), 80));
  }

  private void assertTasksAreIsolated() {
    ReachabilityProbes reachabilityProbes = new ReachabilityProbes();
    for (Task task : List.of(NEAR, FAR, DB)) {
      PROTOCOLS.forEach(
          protocol -> reachabilityProbes.blocked("web", web, protocol, task.address(), 80));
    }
    reachabilityProbes.assertAllBlocked();
  }

  @Test
  void aTaskReachesNoOtherTaskOnTheIngressNetwork() {
    answer(fromIngress(alpha), "tcp", NEAR.address(), 80);
    answer(fromIngress(beta), "tcp", FAR.address(), 80);
    assertTasksAreIsolated();

    alpha.inContainer("web", "ip", "route", "add", "10.20.0.0/28", "via", ALPHA_GATEWAY).ok();
    assertTasksAreIsolated();
    alpha.inContainer("web", "ip", "route", "delete", "10.20.0.0/28").ok();
  }

  @Test
  void anotherNodeReachesOnlyTargetPorts() {
    // These replies are bridged, as they are for clients that a Docker Engine node forwards.
    assertEquals("db " + ALPHA_GATEWAY, answer(fromIngress(alpha), "tcp", DB.address(), 80));
    new ReachabilityProbes()
        .blocked("alpha", fromIngress(alpha), "tcp", FAR.address(), 80)
        .assertAllBlocked();
  }

  @Test
  void aDockerEngineNodeReachesOnlyPortsThatArePublishedOnAllAddresses() {
    shell(
        client,
        """
        ip link add tunnel address %s up type vxlan id 5000 dstport 4789 remote %s
        ip address add %s/24 dev tunnel
        """
            .formatted(
                MacAddress.of(Ipv4.of(DOCKER_BALANCER)), beta.host().address(), DOCKER_BALANCER));
    // The nodes' VXLAN devices do not send ARP replies.
    for (String address : List.of(BETA_GATEWAY, FAR.address())) {
      String mac = MacAddress.of(Ipv4.of(address)).toString();
      client.run("ip", "neighbour", "add", address, "lladdr", mac, "dev", "tunnel").ok();
    }
    EchoClient docker = EchoClient.from(client);

    for (String protocol : PROTOCOLS) {
      assertEquals("web " + BETA_GATEWAY, answer(docker, protocol, BETA_GATEWAY, 53));
    }
    new ReachabilityProbes()
        .blocked("docker", docker, "tcp", BETA_GATEWAY, 5432)
        .blocked("docker", docker, "tcp", FAR.address(), 80)
        .assertAllBlocked();
    client.run("ip", "link", "delete", "tunnel").ok();
  }

  @Test
  void aPublishedPort53DoesNotCaptureLookups() {
    String namespace = "--net=/run/netns/" + alpha.namespaceOf(INGRESS);
    serve(alpha.host(), List.of("nsenter", namespace, "--"), "resolver", 53);

    for (String protocol : PROTOCOLS) {
      assertEquals(
          "resolver " + NEAR.address(),
          answer(EchoClient.from(alpha, NEAR.name()), protocol, ALPHA_GATEWAY, 53));
      assertEquals(
          "resolver " + BETA_GATEWAY, answer(fromIngress(beta), protocol, ALPHA_GATEWAY, 53));
      assertEquals(
          "web " + client.address(),
          answer(EchoClient.from(client), protocol, alpha.host().address(), 53));
    }
  }

  /** Returns a machine on the LAN that routes the node's local addresses to the node. */
  private EchoClient neighbourOf(OverlayNode node, String name) {
    Host neighbour = client.lab().host(name);
    shell(
        neighbour,
        """
        sysctl -w net.ipv4.conf.all.route_localnet=1
        ip address flush dev lo
        ip route add 127.0.0.1 via %1$s src %2$s
        ip route add 169.254.66.2 via %1$s
        """
            .formatted(node.host().address(), neighbour.address()));
    return EchoClient.from(neighbour);
  }

  @Test
  void anOldEnginesPortOnLoopbackIsClosedToTheLan() {
    // The rules of Engine 27 for two ports. The routing mesh stands in for the container.
    shell(
        beta.host(),
        """
        nft add table ip engine
        nft 'add chain ip engine nat { type nat hook prerouting priority -100; }'
        nft add rule ip engine nat ip daddr 127.0.0.1 tcp dport 7000 dnat to 169.254.66.2:53
        nft add rule ip engine nat ip daddr %s tcp dport 7000 dnat to 169.254.66.2:53
        """
            .formatted(SECOND_ADDRESS));
    EchoClient neighbour = neighbourOf(beta, "lan");

    answer(neighbour, "tcp", SECOND_ADDRESS, 7000);
    new ReachabilityProbes().blocked("lan", neighbour, "tcp", "127.0.0.1", 7000).assertAllBlocked();
    String dropped = shell(beta.host(), "nft list chain ip swarm engine_ports");
    assertFalse(dropped.contains("127.0.0.0/8 counter packets 0 "), dropped);
    shell(beta.host(), "nft delete table ip engine");
  }

  @Test
  void theLanCannotRouteToAContainerOnAnOldEnginesGatewayBridge() {
    shell(
        alpha.host(),
        """
        ip netns add bridged
        ip link add docker_gwbridge type veth peer name eth0 netns bridged
        ip addr add 172.18.0.1/16 dev docker_gwbridge
        ip link set docker_gwbridge up
        ip -n bridged addr add 172.18.0.2/16 dev eth0
        ip -n bridged link set eth0 up
        ip -n bridged route add default via 172.18.0.1
        iptables -A FORWARD -i docker_gwbridge -j ACCEPT
        iptables -A FORWARD -o docker_gwbridge -j ACCEPT
        iptables -t nat -A PREROUTING -p tcp --dport 7000 -j DNAT --to 172.18.0.2:80
        """);
    alpha.serve("bridged");
    Host router = client.lab().host("router");
    shell(router, "ip route add 172.18.0.0/16 via " + alpha.host().address());
    EchoClient neighbour = EchoClient.from(router);
    try {
      answer(neighbour, "tcp", alpha.host().address(), 7000);
      answer(EchoClient.from(alpha.host()), "tcp", "172.18.0.2", 80);
      new ReachabilityProbes()
          .blocked("lan", neighbour, "tcp", "172.18.0.2", 80)
          .assertAllBlocked();
    } finally {
      shell(
          alpha.host(),
          """
          iptables -t nat -D PREROUTING -p tcp --dport 7000 -j DNAT --to 172.18.0.2:80
          iptables -D FORWARD -i docker_gwbridge -j ACCEPT
          iptables -D FORWARD -o docker_gwbridge -j ACCEPT
          ip link delete docker_gwbridge
          """);
    }
  }

  @Test
  void aPortOnOneAddressIsClosedOnAllOthers() {
    String entry = beta.host().address();
    EchoClient outside = EchoClient.from(client);
    EchoClient neighbour = neighbourOf(beta, "neighbour");
    EchoClient far = EchoClient.from(beta, FAR.name());

    assertEquals("db " + entry, answer(EchoClient.from(beta.host()), "tcp", "127.0.0.1", 5432));
    answer(EchoClient.from(alpha.host()), "tcp", "127.0.0.1", 5432);
    assertEquals("db " + client.address(), answer(outside, "tcp", SECOND_ADDRESS, 5433));
    new ReachabilityProbes()
        .blocked("client", outside, "tcp", entry, 5432)
        .blocked("client", outside, "tcp", entry, 5433)
        .blocked("client", outside, "tcp", alpha.host().address(), 5433)
        .blocked("beta", EchoClient.from(beta.host()), "tcp", "127.0.0.1", 5433)
        .blocked("neighbour", neighbour, "tcp", "127.0.0.1", 5432)
        .blocked("neighbour", neighbour, "tcp", "169.254.66.2", 5432)
        .blocked("far", far, "tcp", entry, 5432)
        .blocked("far", far, "tcp", BETA_GATEWAY, 5432)
        .blocked("far", far, "tcp", ALPHA_GATEWAY, 5432)
        .assertAllBlocked();
  }

  @Test
  void onlyTheKernelSendsToTheVxlanPort() {
    // Counts the datagrams with a payload of two bytes, which no VXLAN device sends.
    String count =
        """
        nft add table ip seen
        nft 'add chain ip seen input { type filter hook input priority -100; }'
        for port in 4789 4790; do
          nft add counter ip seen port$port
          nft add rule ip seen input udp length 10 udp dport $port counter name port$port
        done
        """;
    List.of(alpha, beta).forEach(node -> shell(node.host(), count));
    String send = "echo x >/dev/udp/$0/4789; echo x >/dev/udp/$0/4790";
    String target = beta.host().address();

    assertOnlyTheOtherPortIsReached(beta, EchoClient.from(alpha.host()), send, target);
    assertOnlyTheOtherPortIsReached(beta, EchoClient.from(beta.host()), send, target);
    assertOnlyTheOtherPortIsReached(beta, web, send, SECOND_ADDRESS);

    // A container that uses the other node's address as its own.
    String filter = shell(alpha.host(), "sysctl -n net.ipv4.conf.all.rp_filter").strip();
    shell(alpha.host(), "sysctl -w net.ipv4.conf.all.rp_filter=0");
    String route = "ip route replace $0 via " + ALPHA_GATEWAY + " src " + target + "; ";
    alpha.inContainer(NEAR.name(), "ip", "address", "add", target + "/32", "dev", "lo").ok();
    assertOnlyTheOtherPortIsReached(
        alpha, EchoClient.from(alpha, NEAR.name()), route + send, "169.254.66.1");

    alpha.inContainer(NEAR.name(), "ip", "route", "delete", "169.254.66.1").ok();
    alpha.inContainer(NEAR.name(), "ip", "address", "delete", target + "/32", "dev", "lo").ok();
    shell(alpha.host(), "sysctl -w net.ipv4.conf.all.rp_filter=" + filter);
    List.of(alpha, beta).forEach(node -> shell(node.host(), "nft delete table ip seen"));
  }

  private static void assertOnlyTheOtherPortIsReached(
      OverlayNode receiver, EchoClient sender, String script, String address) {
    String before = counter(receiver, 4790);
    Poller.await(
        "a datagram to another port arrives",
        LIMIT,
        () -> {
          var _ = sender.place().apply(List.of("bash", "-c", script, address));
          return !counter(receiver, 4790).equals(before);
        });
    assertEquals("0", counter(receiver, 4789));
  }

  private static String counter(OverlayNode node, int port) {
    String listing = shell(node.host(), "nft list counter ip seen port" + port);
    return listing.split("packets ", -1)[1].split(" ", -1)[0];
  }
}
