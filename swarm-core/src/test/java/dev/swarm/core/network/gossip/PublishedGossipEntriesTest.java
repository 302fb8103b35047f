package dev.swarm.core.network.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.InvalidProtocolBufferException;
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
import docker.libnetwork.v1.PeerRow;
import docker.libnetwork.v1.ServiceRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PublishedGossipEntriesTest {
  private static final NodeId HERE = new NodeId("here");
  private static final NodeId THERE = new NodeId("there");
  private static final ServiceId WEB = new ServiceId("web-id");

  private boolean ingress;
  private boolean dockerEngine = true;
  private final List<NetworkEndpoint> endpoints = new ArrayList<>();
  private final List<NetworkService> services =
      new ArrayList<>(
          List.of(
              new NetworkService(
                  WEB,
                  "web",
                  Optional.of(Ipv4.of("10.0.1.100")),
                  List.of(new PublishedPort(Transport.TCP, 8080, 80)))));

  private void task(String id, int host, boolean draining, boolean healthy) {
    endpoints.add(
        new NetworkEndpoint(
            new TaskId(id),
            Ipv4.of("10.0.1." + host),
            HERE,
            WEB,
            List.of("web.1." + id),
            List.of("shop"),
            draining,
            healthy));
  }

  private List<TableRow> rows(String member) {
    Table.Builder<TaskId, NetworkEndpoint> tasks = Table.<TaskId, NetworkEndpoint>empty().edit();
    endpoints.forEach(endpoint -> tasks.put(endpoint.task(), endpoint));
    Table.Builder<ServiceId, NetworkService> named =
        Table.<ServiceId, NetworkService>empty().edit();
    services.forEach(service -> named.put(service.id(), service));
    Table.Builder<NodeId, NetworkNode> nodes = Table.<NodeId, NetworkNode>empty().edit();
    nodes.put(
        HERE, new NetworkNode(HERE, Ipv4.of("192.168.0.1"), Optional.of(Ipv4.of("10.0.1.2"))));
    nodes.put(
        THERE,
        new NetworkNode(
            THERE, Ipv4.of("192.168.0.2"), Optional.of(Ipv4.of("10.0.1.3")), dockerEngine));
    NetworkShape shape =
        new NetworkShape(
            "net",
            "back",
            List.of(Ipv4Prefix.of("10.0.1.0/24")),
            4097,
            OptionalInt.empty(),
            ingress,
            false);
    NetworkState state = new NetworkState(shape, tasks.build(), named.build(), nodes.build());
    return OwnRows.of(new NetworkView(1, new TreeMap<>(Map.of("net", state))), HERE, member, false)
        .getOrDefault("net", List.of());
  }

  private List<String> peers() throws InvalidProtocolBufferException {
    List<String> peers = new ArrayList<>();
    for (TableRow row : rows("a")) {
      if (row.table().equals(TableRow.PEERS)) {
        PeerRow peer = PeerRow.parseFrom(row.value());
        peers.add(
            peer.getEndpointIp() + " " + peer.getEndpointMac() + " " + peer.getTunnelEndpointIp());
      }
    }
    return peers;
  }

  private List<ServiceRow> named() throws InvalidProtocolBufferException {
    List<ServiceRow> named = new ArrayList<>();
    for (TableRow row : rows("a")) {
      if (row.table().equals(TableRow.SERVICES)) {
        named.add(ServiceRow.parseFrom(row.value()));
      }
    }
    return named;
  }

  @Test
  void nothingIsPublishedWithoutADockerEngineNode() {
    task("one", 5, false, true);
    dockerEngine = false;
    assertEquals(List.of(), rows("a"));
  }

  @Test
  void taskAddressIsAlwaysPublishedButItsNameOnlyOnceHealthy()
      throws InvalidProtocolBufferException {
    task("begins", 5, false, false);
    assertEquals(
        List.of(
            "10.0.1.2/24 02:42:0a:00:01:02 192.168.0.1",
            "10.0.1.5/24 02:42:0a:00:01:05 192.168.0.1"),
        peers());
    assertEquals(List.of(), named());

    endpoints.clear();
    task("begins", 5, false, true);
    ServiceRow row = named().getFirst();
    assertEquals("web.1.begins web 10.0.1.100 10.0.1.5", text(row));
    assertEquals(List.of("shop"), row.getAliasesList());
    assertEquals(false, row.getServiceDisabled());

    endpoints.clear();
    task("begins", 5, true, true);
    assertEquals(row.toBuilder().setServiceDisabled(true).build(), named().getFirst());

    services.clear();
    assertEquals(List.of(), named(), "its service was removed");
    assertEquals(2, peers().size());
  }

  private static String text(ServiceRow row) {
    return String.join(
        " ", row.getName(), row.getServiceName(), row.getVirtualIp(), row.getEndpointIp());
  }

  @Test
  void twoTasksOnOneNodeGossipOneIngressEntryWithTheNodeAddress()
      throws InvalidProtocolBufferException {
    ingress = true;
    task("one", 5, false, true);
    task("two", 6, true, true);
    ServiceRow row = named().getFirst();
    assertEquals(1, named().size());
    assertEquals("web.here web 10.0.1.100 10.0.1.2", text(row));
    assertEquals(8080, row.getIngressPorts(0).getPublishedPort());
    assertEquals(false, row.getServiceDisabled());
  }

  @Test
  void aPortWithAHostAddressIsNotGossiped() throws InvalidProtocolBufferException {
    ingress = true;
    PublishedPort local = new PublishedPort(Transport.TCP, 5432, 5432, Ipv4.parse("127.0.0.1"));
    PublishedPort open = new PublishedPort(Transport.TCP, 8080, 80);
    services.set(0, new NetworkService(WEB, "web", Ipv4.parse("10.0.1.100"), List.of(open, local)));
    task("one", 5, false, true);
    assertEquals(1, named().getFirst().getIngressPortsCount());
    assertEquals(8080, named().getFirst().getIngressPorts(0).getPublishedPort());
  }

  @Test
  void entryKeysAreStableButDifferBetweenMembers() {
    task("one", 5, false, true);
    assertEquals(rows("a"), rows("a"));
    assertNotEquals(rows("a").getFirst().key(), rows("b").getFirst().key());
  }
}
