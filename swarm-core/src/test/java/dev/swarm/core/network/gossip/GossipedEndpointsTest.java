package dev.swarm.core.network.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.MacAddress;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.network.view.PublishedPort.Transport;
import dev.swarm.core.network.view.RandomNetworkGenerator;
import dev.swarm.core.store.Table;
import docker.libnetwork.v1.IngressPort;
import docker.libnetwork.v1.PeerRow;
import docker.libnetwork.v1.ServiceRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

class GossipedEndpointsTest {
  private static final NodeId SELF = RandomNetworkGenerator.node(0);
  private static final Ipv4 HERE = RandomNetworkGenerator.dataPath(0);

  private static NetworkState assigned(NetworkState whole) {
    Table.Builder<NodeId, NetworkNode> self = Table.<NodeId, NetworkNode>empty().edit();
    self.put(SELF, new NetworkNode(SELF, HERE, Optional.of(own(whole))));
    List<ServiceId> services =
        whole.endpoints().stream()
            .filter(GossipedEndpointsTest::isHere)
            .map(NetworkEndpoint::service)
            .toList();
    return new NetworkState(
        whole.shape(),
        only(whole.endpoints(), GossipedEndpointsTest::isHere),
        only(whole.services(), service -> services.contains(service.id())),
        self.build());
  }

  private static Ipv4 own(NetworkState whole) {
    return new Ipv4(whole.shape().subnets().getFirst().address().bits() + 250);
  }

  private static boolean isHere(NetworkEndpoint endpoint) {
    return endpoint.node().equals(SELF);
  }

  private static <K, V> Table<K, V> only(Table<K, V> all, Predicate<V> wanted) {
    Table.Builder<K, V> some = Table.<K, V>empty().edit();
    all.entries().stream()
        .filter(entry -> wanted.test(entry.getValue()))
        .forEach(entry -> some.put(entry.getKey(), entry.getValue()));
    return some.build();
  }

  private static List<TableRow> entriesOf(NetworkState whole) {
    NetworkView view = new NetworkView(1, new TreeMap<>(Map.of(whole.shape().id(), whole)));
    List<TableRow> rows = new ArrayList<>();
    whole.nodes().keys().stream()
        .filter(node -> !node.equals(SELF))
        .forEach(
            node -> OwnRows.of(view, node, "member-" + node, true).values().forEach(rows::addAll));
    return rows;
  }

  private static SortedMap<String, String> serving(NetworkState state) {
    SortedMap<String, String> serving = new TreeMap<>();
    for (NetworkEndpoint endpoint : state.endpoints().values()) {
      Optional<NetworkNode> node = state.nodes().find(endpoint.node());
      if (endpoint.serves() && node.isPresent() && state.services().contains(endpoint.service())) {
        serving.put(
            endpoint.address() + " " + endpoint.names() + " " + endpoint.aliases(),
            endpoint.service() + " at " + node.get().dataPath());
      }
    }
    return serving;
  }

  @Property
  void stateGossipedBySwarmDaemonsMatchesTheManagersState(@ForAll long seed) {
    NetworkState whole = new RandomNetworkGenerator(seed).network(1);
    if (whole.nodes().find(SELF).isEmpty()) {
      return;
    }
    NetworkState received = OthersRows.in(assigned(whole), SELF, entriesOf(whole));
    assertEquals(serving(whole), serving(received));
    for (NetworkService service : whole.services().values()) {
      received.services().find(service.id()).ifPresent(found -> assertEquals(service, found));
    }
    for (NetworkEndpoint endpoint : whole.endpoints().values()) {
      Optional<Ipv4> host = whole.nodes().find(endpoint.node()).map(NetworkNode::dataPath);
      assertEquals(host, whereIs(received, endpoint.address()), "also before it is ready");
    }
  }

  private static Optional<Ipv4> whereIs(NetworkState state, Ipv4 address) {
    return state.endpoints().stream()
        .filter(endpoint -> endpoint.address().equals(address))
        .flatMap(endpoint -> state.nodes().find(endpoint.node()).stream())
        .map(NetworkNode::dataPath)
        .findFirst();
  }

  @Property
  void gossipNeverOverridesLocalEndpoints(
      @ForAll long seed, @ForAll @Size(max = 20) List<byte[]> values) {
    NetworkState own = assigned(new RandomNetworkGenerator(seed).network((int) (seed & 1)));
    List<TableRow> rows = new ArrayList<>();
    for (byte[] value : values) {
      String table = value.length % 2 == 0 ? TableRow.PEERS : TableRow.SERVICES;
      rows.add(new TableRow(table, "task" + value.length, ByteString.copyFrom(value)));
    }
    own.endpoints()
        .values()
        .forEach(mine -> {
          String at = mine.address().toString();
          rows.add(peer(mine.task().value(), at, "", "192.168.7.9"));
          rows.add(task(mine.task().value(), at, ServiceRow.newBuilder().setServiceId("x")));
        });
    assertEquals(own, OthersRows.in(own, SELF, rows));
  }

  private static TableRow peer(String key, String address, String mac, String host) {
    PeerRow row =
        PeerRow.newBuilder()
            .setEndpointIp(address + "/24")
            .setEndpointMac(mac)
            .setTunnelEndpointIp(host)
            .build();
    return new TableRow(TableRow.PEERS, key, row.toByteString());
  }

  private static TableRow task(String key, String address, ServiceRow.Builder row) {
    return new TableRow(
        TableRow.SERVICES, key, row.setName(key).setEndpointIp(address).build().toByteString());
  }

  private static NetworkState received(int network, TableRow... rows) {
    NetworkState own = assigned(NetworkState.of(RandomNetworkGenerator.shape(network)));
    return OthersRows.in(own, SELF, Arrays.asList(rows));
  }

  @Example
  void dockerEngineTaskKeepsItsNamesAndMacAddress() {
    ServiceRow.Builder web =
        ServiceRow.newBuilder()
            .setServiceId("webid")
            .setServiceName("web")
            .setVirtualIp("10.0.1.9")
            .addAliases("shop")
            .addTaskAliases("0a1b2c3d4e5f");
    NetworkState state =
        received(
            1,
            peer("k", "10.0.1.5", "02:42:aa:00:00:01", "192.168.7.9"),
            task("k", "10.0.1.5", web));
    NetworkEndpoint endpoint = state.endpoints().find(new TaskId("k")).orElseThrow();
    assertEquals(List.of("k", "0a1b2c3d4e5f"), endpoint.names());
    assertEquals(List.of("shop"), endpoint.aliases());
    assertEquals(MacAddress.parse("02:42:aa:00:00:01"), Optional.of(endpoint.mac()));
    assertTrue(endpoint.serves());
    assertEquals(
        Optional.of(Ipv4.of("10.0.1.9")),
        state.services().find(new ServiceId("webid")).orElseThrow().virtualIp());
    assertTrue(state.nodes().find(endpoint.node()).orElseThrow().stock());
  }

  @Example
  void disabledEndpointIsReachableButNotLoadBalanced() {
    ServiceRow.Builder web = ServiceRow.newBuilder().setServiceId("webid").setServiceName("web");
    NetworkState state =
        received(
            1,
            peer("k", "10.0.1.5", "", "192.168.7.9"),
            task("k", "10.0.1.5", web.setServiceDisabled(true)));
    assertEquals(Optional.of(Ipv4.of("192.168.7.9")), whereIs(state, Ipv4.of("10.0.1.5")));
    assertEquals(Map.of(), serving(state));
  }

  @Example
  void gossipedEndpointWithUnknownOrLocalHostAddressIsIgnored() {
    ServiceRow.Builder web = ServiceRow.newBuilder().setServiceId("webid").setServiceName("web");
    NetworkState state =
        received(
            1,
            task("a", "10.0.1.5", web),
            peer("b", "10.0.1.6", "", HERE.toString()),
            task("b", "10.0.1.6", web));
    assertEquals(0, state.endpoints().size());
    assertEquals(0, state.services().size());
  }

  @Example
  void portsOfOldAndNewTasksAreMergedDuringAnUpdate() {
    NetworkState state =
        received(
            0,
            peer("old", "10.0.0.5", "", "192.168.7.9"),
            peer("new", "10.0.0.6", "", "192.168.7.8"),
            task("old", "10.0.0.5", publishing(8080, 80)),
            task("new", "10.0.0.6", publishing(8080, 81).addIngressPorts(port(9090, 90))));
    assertEquals(
        List.of(
            new PublishedPort(Transport.TCP, 8080, 81), new PublishedPort(Transport.TCP, 9090, 90)),
        state.services().find(new ServiceId("webid")).orElseThrow().ports());
  }

  private static ServiceRow.Builder publishing(int published, int target) {
    return ServiceRow.newBuilder()
        .setServiceId("webid")
        .setServiceName("web")
        .addIngressPorts(port(published, target));
  }

  private static IngressPort port(int published, int target) {
    return IngressPort.newBuilder().setPublishedPort(published).setTargetPort(target).build();
  }
}
