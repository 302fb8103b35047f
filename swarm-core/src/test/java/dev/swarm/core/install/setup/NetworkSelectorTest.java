package dev.swarm.core.install.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NetworkSelectorTest {
  /** Each entry is "DEVICE ADDRESS", or a line of {@code ip route}. Adds Docker's bridge. */
  static HostNetwork host(String... entries) {
    return HostNetwork.parse(
        Stream.concat(Stream.of("docker0 172.17.0.1/16"), Stream.of(entries))
            .filter(entry -> !entry.contains(" dev "))
            .map(entry -> entry.replace(" ", entry.contains(":") ? "    inet6 " : "    inet "))
            .map(entry -> "2: " + entry + " scope global \\       valid_lft forever")
            .toList(),
        List.of(entries));
  }

  private static String candidates(HostNetwork... hosts) {
    return NetworkSelector.candidates(List.of(hosts)).toString();
  }

  @Test
  void singleAddressPrefixesShareTheNetworkOfTheirRoutes() {
    assertEquals(
        "[[10.0.0.2, 10.0.1.3]]",
        candidates(
            host("eth0 203.0.113.1/32", "ens10 10.0.0.2/32", "10.0.0.0/16 via 10.0.0.1 dev ens10"),
            host(
                "eth0 203.0.113.2/32",
                "eth1 10.0.1.3/32",
                "10.0.0.0/16 via 10.0.0.1 dev eth1 mtu 1450")));
  }

  @Test
  void aPrivateInterfaceIsPreferredToAPrivateAddressOnThePublicOne() {
    assertEquals(
        "[[10.108.0.2, 10.108.0.3]]",
        candidates(
            host("eth0 203.0.113.1/20", "eth0 10.17.0.5/16", "eth1 10.108.0.2/20"),
            host("eth0 203.0.113.2/20", "eth0 10.17.0.6/16", "eth1 10.108.0.3/20")));
  }

  @Test
  void hostsWithOneInterfaceUseIt() {
    assertEquals(
        "[[172.31.0.5, 172.31.16.5]]",
        candidates(host("ens5 172.31.0.5/20"), host("ens5 172.31.16.5/20")));
    assertEquals(
        "[[203.0.113.1]]",
        candidates(
            host("eth0 2001:db8::1/64", "eth0 203.0.113.1/24", "br-0123456789ab 172.18.0.1/16")));
    assertEquals(
        "[[2001:db8::1, 2001:db8:1::1]]",
        candidates(host("eth0 2001:db8::1/64"), host("eth0 2001:db8:1::1/64")));
  }

  @Test
  void equalOrUnrelatedAddressesAreNoNetwork() {
    assertEquals("[]", candidates(host("eth0 10.0.2.15/24"), host("eth0 10.0.2.15/24")));
    assertEquals("[]", candidates(host("eth0 10.0.0.1/24"), host("eth0 203.0.113.2/24")));
    assertEquals(
        "[]",
        candidates(host("eth0 203.0.113.1/24", "eth1 10.0.0.1/24"), host("eth0 203.0.113.2/24")));
  }

  @Test
  void thePoolAvoidsTheRoutesOfAllHostsExceptCatchAlls() {
    assertEquals("10.80.0.0/14", pool(host("default via 10.0.0.1 dev eth0", "0.0.0.0/1 dev tun0")));
    assertEquals(
        "10.88.0.0/14", pool(host("eth0 10.81.0.1/32"), host("10.85.0.7 dev wg0 table 52")));
    assertEquals("172.16.0.0/16", pool(host("10.0.0.0/8 via 10.0.0.1 dev eth1")));
  }

  private static String pool(HostNetwork... hosts) {
    return NetworkSelector.pool(List.of(hosts)).orElseThrow().prefix();
  }
}
