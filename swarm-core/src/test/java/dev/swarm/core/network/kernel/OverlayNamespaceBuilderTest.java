package dev.swarm.core.network.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.store.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OverlayNamespaceBuilderTest {
  private static final NodeId SELF = new NodeId("self");

  private static IpAddress ip(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  private static List<String> commands(String advertised, String local, OptionalInt mtuOption) {
    Table.Builder<NodeId, NetworkNode> nodes = Table.<NodeId, NetworkNode>empty().edit();
    int host = 2;
    for (String address : List.of(advertised, "198.51.100.9", "fd00::9")) {
      NodeId id = address.equals(advertised) ? SELF : new NodeId("node" + host);
      nodes.put(id, new NetworkNode(id, ip(address), Optional.of(Ipv4.of("10.0.1." + host++))));
    }
    NetworkShape shape =
        new NetworkShape(
            "back", "back", List.of(Ipv4Prefix.of("10.0.1.0/24")), 4097, mtuOption, false, false);
    NodeFacts facts =
        new NodeFacts(
            SELF,
            ip(advertised),
            ip(local),
            4789,
            1500,
            Set.of(),
            new TreeMap<>(Map.of("back", new TreeMap<>(Map.of(Ipv4.of("10.0.1.7"), "1")))),
            Set.of(),
            Set.of(),
            true);
    Namespace desired =
        OverlayNamespaceBuilder.of(
            new NetworkState(shape, Table.empty(), Table.empty(), nodes.build()),
            facts,
            ClientAliasRules.NONE);
    KernelState state = new KernelState(new TreeMap<>(Map.of("ns", desired)));
    return Batches.of(KernelDifference.between(KernelState.EMPTY, state)).stream()
        .flatMap(batch -> batch.lines().stream())
        .toList();
  }

  private static long count(List<String> commands, String text) {
    return commands.stream().filter(line -> line.contains(text)).count();
  }

  @Test
  void behindNatTheVxlanDeviceSendsFromTheLocalAddress() {
    List<String> commands = commands("198.51.100.1", "172.31.0.1", OptionalInt.empty());

    assertEquals(
        1, count(commands, "vxlan0 mtu 65535 netns ns type vxlan id 4097 local 172.31.0.1 "));
    assertEquals(1, count(commands, "dst 198.51.100.9"));
    assertEquals(0, count(commands, "dst fd00::9"));
  }

  @Test
  void ipv6DataPathLowersMtuByTwentyBytesAndSkipsIpv4Peers() {
    List<String> commands = commands("fd00::1", "fd00::1", OptionalInt.empty());

    assertEquals(1, count(commands, "type vxlan id 4097 local fd00::1 "));
    assertEquals(1, count(commands, "swc1 mtu 1430"));
    assertEquals(1, count(commands, "dst fd00::9"));
    assertEquals(0, count(commands, "dst 198.51.100.9"));
  }

  @Test
  void mtuOptionOf1400GivesContainers1350AndFragmentsLargerPackets() {
    List<String> commands = commands("192.0.2.1", "192.0.2.1", OptionalInt.of(1400));

    assertEquals(1, count(commands, "link set dev br0 mtu 1350"));
    assertTrue(
        commands.contains("link add swp1 mtu 65535 netns ns type veth peer name swc1 mtu 1350"));
    assertEquals(2, count(commands, "ip length > 1350"));
  }
}
