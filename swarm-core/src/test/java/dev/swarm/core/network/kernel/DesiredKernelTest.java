package dev.swarm.core.network.kernel;

import static dev.swarm.core.network.kernel.NetworkFixtures.HERE;
import static dev.swarm.core.network.kernel.NetworkFixtures.THERE;
import static dev.swarm.core.network.kernel.NetworkFixtures.endpoint;
import static dev.swarm.core.network.kernel.NetworkFixtures.facts;
import static dev.swarm.core.network.kernel.NetworkFixtures.network;
import static dev.swarm.core.network.kernel.NetworkFixtures.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.MacAddress;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.RandomNetworkGenerator;
import dev.swarm.core.store.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DesiredKernelTest {
  private static final NetworkEndpoint LOCAL = endpoint(1, HERE, 0, 5);
  private static final MacAddress REMOTE_IN_INGRESS = MacAddress.of(Ipv4.of("10.0.0.6"));
  private static final NetworkEndpoint REMOTE = endpoint(1, THERE, 1, 6);

  private static String lines(NetworkView before, NetworkView after) {
    DesiredKernel desired = new DesiredKernel();
    StringBuilder text = new StringBuilder();
    for (Batch batch :
        Batches.of(
            KernelDifference.between(desired.of(before, facts()), desired.of(after, facts())))) {
      text.append(batch.tool()).append(' ').append(batch.namespace()).append('\n');
      text.append(batch.text());
    }
    return text.toString();
  }

  private static Namespace namespace(NetworkState state) {
    return new DesiredKernel().of(view(state), facts()).of(facts().namespaceOf(state.shape().id()));
  }

  private static NftTable table(Namespace namespace) {
    return Optional.ofNullable(namespace.tables().get("swarm")).orElseThrow();
  }

  private static List<String> chain(Namespace namespace, String name) {
    return Optional.ofNullable(table(namespace).chains().get(name)).orElseThrow().texts();
  }

  @Test
  void newRemoteTaskGetsArpAndFdbEntriesBeforeItIsLoadBalanced() {
    assertEquals(
        """
        IP swarm-nodea-network1
        neighbour replace 10.0.1.6 lladdr 02:42:0a:00:01:06 dev vxlan0 nud permanent
        BRIDGE swarm-nodea-network1
        fdb replace 02:42:0a:00:01:06 dev vxlan0 dst 192.168.7.2 self static
        fdb replace 02:42:0a:00:01:06 dev vxlan0 master static
        NFT swarm-nodea-network1
        flush chain ip swarm service_web
        add rule ip swarm service_web dnat to numgen random mod 2 map { 0 : 10.0.1.5, 1 : 10.0.1.6 } comment "%s"
        add rule ip swarm service_web dnat to 10.0.1.5 comment "%s"
        """
            .formatted(
                NftRuleHasher.of("dnat to numgen random mod 2 map { 0 : 10.0.1.5, 1 : 10.0.1.6 }"),
                NftRuleHasher.of("dnat to 10.0.1.5")),
        lines(view(network(1, LOCAL)), view(network(1, LOCAL, REMOTE))));
  }

  @Test
  void oversizedPacketsTakeTheLoopbackDetourExceptOnTheIngressNetwork() {
    String overlay = lines(view(), view(network(1, LOCAL)));
    String ingress = lines(view(), view(network(0)));

    for (String part :
        List.of(
            "meta pkttype host meta mark set 1 ",
            "rule add fwmark 1 lookup 999 ",
            "link set dev lo up\nroute replace 0.0.0.0/0 via 127.0.0.1 dev lo table 999",
            "meta mark 1 iifname \"lo\" meta mark set 0 ")) {
      assertTrue(overlay.contains(part), overlay);
      assertFalse(ingress.contains(part), ingress);
    }
  }

  @Test
  void ingressBridgeBothIsolatesTasksAndFragmentsPackets() {
    String ingress = lines(view(), view(network(0)));

    assertTrue(ingress.contains("add rule bridge swarm isolate counter drop"), ingress);
    assertTrue(ingress.contains("add rule bridge swarm oversized ip length > "), ingress);
  }

  @Test
  void removedTaskLeavesLoadBalancingBeforeItsEntriesAreDeleted() {
    assertEquals(
        """
        NFT swarm-nodea-network1
        flush chain ip swarm service_web
        add rule ip swarm service_web dnat to 10.0.1.5 comment "%s"
        BRIDGE swarm-nodea-network1
        fdb delete 02:42:0a:00:01:06 dev vxlan0 master
        fdb delete 02:42:0a:00:01:06 dev vxlan0 dst 192.168.7.2 self
        IP swarm-nodea-network1
        neighbour delete 10.0.1.6 dev vxlan0
        """
            .formatted(NftRuleHasher.of("dnat to 10.0.1.5")),
        lines(view(network(1, LOCAL, REMOTE)), view(network(1, LOCAL))));
  }

  @Test
  void drainingTaskStaysReachableButGetsNoNewConnections() {
    NetworkEndpoint draining =
        new NetworkEndpoint(
            THERE,
            REMOTE.address(),
            REMOTE.node(),
            NetworkFixtures.WEB,
            List.of(),
            List.of(),
            true,
            true);

    Namespace namespace = namespace(network(1, LOCAL, draining));

    assertEquals(List.of("dnat to 10.0.1.5"), chain(namespace, "service_web"));
    assertTrue(namespace.tunnel().containsKey(REMOTE.mac()));
  }

  @Test
  void serviceWithoutTasksHasNoLoadBalancingRules() {
    // An empty chain passes the packet to the node itself, which refuses it.
    assertEquals(List.of(), chain(namespace(network(1)), "service_web"));
  }

  @Test
  void clientAddressIsPreservedOnlyWithBridgeNetfilter() {
    DesiredKernel desired = new DesiredKernel();
    NodeFacts blind =
        new NodeFacts(facts().node(), facts().dataPath(), 4789, 1500, Set.of(), new TreeMap<>());
    NetworkView view = view(network(1, LOCAL, REMOTE));

    assertEquals(
        List.of("ip saddr . ip daddr @self snat to 10.0.1.2"),
        chain(namespace(network(1, LOCAL)), "post"));
    assertEquals(
        List.of("ct status dnat snat to 10.0.1.2"),
        chain(desired.of(view, blind).of(blind.namespaceOf(NetworkFixtures.BACK)), "post"));
  }

  @Test
  void publishedPortIsTranslatedToTheTargetPort() {
    Namespace ingress = namespace(network(0, endpoint(0, HERE, 0, 5), endpoint(0, THERE, 1, 6)));

    assertEquals(
        List.of(
            "meta l4proto tcp dnat ip addr . port to"
                + " numgen random mod 2 map { 0 : 10.0.0.5 . 80, 1 : 10.0.0.6 . 80 }",
            "meta l4proto tcp dnat to 10.0.0.5:80"),
        chain(ingress, "tcp_8080"));
    assertEquals(
        "goto tcp_8080",
        Optional.ofNullable(table(ingress).sets().get("ports"))
            .orElseThrow()
            .elements()
            .get("tcp . 8080"));
  }

  private static NetworkState sharedWithDockerEngine() {
    NetworkState ours = network(0, endpoint(0, HERE, 0, 5), endpoint(0, THERE, 1, 6));
    Table.Builder<NodeId, NetworkNode> nodes = ours.nodes().edit();
    NetworkNode other = ours.nodes().find(RandomNetworkGenerator.node(1)).orElseThrow();
    nodes.put(other.id(), new NetworkNode(other.id(), other.dataPath(), other.address(), true));
    return new NetworkState(ours.shape(), ours.endpoints(), ours.services(), nodes.build());
  }

  @Test
  void dockerEngineTasksAreReachedOnThePublishedPortWithSourceNat() {
    Namespace ingress = namespace(sharedWithDockerEngine());

    assertEquals(
        List.of(
            "meta l4proto tcp dnat ip addr . port to"
                + " numgen random mod 2 map { 0 : 10.0.0.5 . 80, 1 : 10.0.0.6 . 8080 }",
            "meta l4proto tcp dnat to 10.0.0.5:80"),
        chain(ingress, "tcp_8080"));
    assertEquals(
        List.of("meta l4proto tcp dnat to 10.0.0.5:80"),
        chain(ingress, "here_tcp_8080"),
        "whom another node sent here has been given to this one");
    assertEquals(
        Set.of("10.0.0.6"),
        Optional.ofNullable(table(ingress).sets().get("stock")).orElseThrow().elements().keySet());
    assertEquals(
        "oifname \"br0\" ip daddr @stock ct status dnat snat to 10.0.0.2",
        chain(ingress, "post").getFirst());
    assertEquals(
        REMOTE_IN_INGRESS,
        ingress.neighbours().get(new Namespace.Neighbour("br0", Ipv4.of("10.0.0.6"))));
  }

  @Test
  void nodeWithoutGossipSkipsDockerEngineBackends() {
    NodeFacts silent =
        new NodeFacts(
            facts().node(),
            facts().dataPath(),
            4789,
            1500,
            facts().settings(),
            new TreeMap<>(),
            Set.of(),
            Set.of(),
            false);
    Namespace ingress =
        new DesiredKernel()
            .of(view(sharedWithDockerEngine()), silent)
            .of(silent.namespaceOf(NetworkFixtures.INGRESS));
    assertEquals(List.of("meta l4proto tcp dnat to 10.0.0.5:80"), chain(ingress, "tcp_8080"));
  }

  @Test
  void localContainerOverridesARemoteEntryForItsAddress() {
    SortedMap<String, SortedMap<Ipv4, String>> ports = new TreeMap<>();
    ports.put(NetworkFixtures.BACK, new TreeMap<>(Map.of(REMOTE.address(), "abc")));
    NodeFacts plugged = facts().withPorts(ports);

    Namespace namespace =
        new DesiredKernel()
            .of(view(network(1, REMOTE)), plugged)
            .of(plugged.namespaceOf(NetworkFixtures.BACK));

    assertEquals("swpabc", namespace.bridge().get(REMOTE.mac()));
    assertTrue(!namespace.tunnel().containsKey(REMOTE.mac()));
  }

  @Test
  void desiredKernelStateOfAnUnchangedNetworkIsNotRecomputed() {
    DesiredKernel desired = new DesiredKernel();
    NetworkState back = network(1, LOCAL);
    KernelState first = desired.of(view(back, network(2)), facts());
    KernelState second = desired.of(view(back, network(2, REMOTE)), facts());

    String same = facts().namespaceOf(NetworkFixtures.BACK);
    String changed = facts().namespaceOf("network2");
    assertSame(first.of(same), second.of(same));
    assertNotSame(first.of(changed), second.of(changed));
  }

  @Test
  void flowsAreDeletedForRemovedOrUnhealthyButNotDrainingTasks() {
    NetworkEndpoint ill =
        new NetworkEndpoint(
            HERE,
            LOCAL.address(),
            LOCAL.node(),
            NetworkFixtures.WEB,
            List.of(),
            List.of(),
            false,
            false);
    NetworkEndpoint draining =
        new NetworkEndpoint(
            HERE,
            LOCAL.address(),
            LOCAL.node(),
            NetworkFixtures.WEB,
            List.of(),
            List.of(),
            true,
            true);
    NetworkView before = view(network(1, LOCAL, REMOTE));

    assertEquals(
        List.of(new KernelCommand.ForgetFlows("swarm-nodea-network1", REMOTE.address())),
        GoneBackends.between(before, view(network(1, LOCAL)), facts()));
    assertEquals(
        List.of(new KernelCommand.ForgetFlows("swarm-nodea-network1", LOCAL.address())),
        GoneBackends.between(before, view(network(1, ill, REMOTE)), facts()));
    assertEquals(
        List.of(), GoneBackends.between(before, view(network(1, draining, REMOTE)), facts()));
  }
}
