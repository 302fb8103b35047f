package dev.swarm.worker.lifecycle.address;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeAddressesTest {
  private static List<String> preferred(String... addresses) {
    return NodeAddresses.preferIpv4(Stream.of(addresses).map(InetAddress::ofLiteral).toList())
        .stream()
        .map(InetAddress::getHostAddress)
        .toList();
  }

  @Test
  void dualStackInterfaceYieldsItsIpv4Address() {
    assertEquals(List.of("192.0.2.1"), preferred("fd00::1", "192.0.2.1", "fe80::1%1"));
  }

  @Test
  void ipv6OnlyInterfaceYieldsItsRoutableAddressWithoutAZone() {
    assertEquals(List.of("fd00:0:0:0:0:0:0:1"), preferred("fe80::1%1", "fd00::1%1"));
  }
}
