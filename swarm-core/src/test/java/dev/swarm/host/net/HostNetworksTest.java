package dev.swarm.host.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HostNetworksTest {
  private static String route(String device, String destination, String mask) {
    return "%s\t%s\t00000000\t0001\t0\t0\t0\t%s\t0\t0\t0"
        .formatted(device, hex(destination), hex(mask));
  }

  private static String hex(String address) {
    byte[] bytes = InetAddress.ofLiteral(address).getAddress();
    return "%08X".formatted(ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getInt());
  }

  @Test
  void listsInterfacesAndRoutesButNotDefaultRoutesOrContainerBridges() {
    List<String> table =
        List.of(
            "Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\tMTU\tWindow\tIRTT",
            route("eth0", "0.0.0.0", "0.0.0.0"),
            route("tun0", "128.0.0.0", "128.0.0.0"),
            route("eth0", "192.168.1.0", "255.255.255.0"),
            route("eth1", "10.0.0.0", "255.255.0.0"),
            route("eth0", "169.254.169.254", "255.255.255.255"),
            route("docker0", "172.17.0.0", "255.255.0.0"),
            route("br-0123456789ab", "172.18.0.0", "255.255.0.0"));

    assertEquals(
        List.of("10.0.0.2/32", "192.168.1.7/24", "10.0.0.0/16"),
        HostNetworks.of(List.of("192.168.1.7/24", "10.0.0.2/32"), table, List.of()));
  }

  @Test
  void listsTheRoutesOfNumberedTables() {
    // Linux printed this for a host with Tailscale's routes, a WireGuard table and docker0.
    String trie =
        """
        Id 52:
          +-- 0.0.0.0/0 3 0 5
             +-- 0.0.0.0/4 2 0 2
                |-- 0.0.0.0
                   /0 link UNICAST
                |-- 10.0.0.0
                   /24 link UNICAST
                   /22 link UNICAST
             |-- 100.100.100.100
                /32 link UNICAST
             |-- 192.168.0.0
                /16 universe THROW
        Id 51820:
          |-- 10.9.0.0
             /16 link UNICAST
        Main:
          |-- 172.17.0.0
             /16 link UNICAST
        Local:
          +-- 0.0.0.0/0 2 0 2
             +-- 96.0.0.0/3 2 0 2
                |-- 100.101.102.103
                   /32 host LOCAL
                +-- 127.0.0.0/8 2 0 2
                   +-- 127.0.0.0/31 1 0 0
                      |-- 127.0.0.0
                         /8 host LOCAL
                      |-- 127.0.0.1
                         /32 host LOCAL
                   |-- 127.255.255.255
                      /32 link BROADCAST
             +-- 172.17.0.0/16 2 0 2
                |-- 172.17.0.1
                   /32 host LOCAL
                |-- 172.17.255.255
                   /32 link BROADCAST
        """;

    assertEquals(
        List.of("10.9.0.0/16", "10.0.0.0/22", "100.100.100.100/32"),
        HostNetworks.of(List.of(), List.of(), trie.lines().toList()));
  }

  @Test
  void largeRouteTableIsTruncatedAndInterfaceNetworksAreKept() {
    List<String> table =
        IntStream.range(0, 200)
            .mapToObj(i -> route("eth0", "10.9." + i + ".0", "255.255.255.0"))
            .toList();

    List<String> networks = HostNetworks.of(List.of("192.168.1.7/24"), table, List.of());

    assertEquals(HostNetworks.COUNT_MAX, networks.size());
    assertEquals("192.168.1.7/24", networks.getFirst());
  }
}
