package dev.swarm.core.network.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.network.view.Ipv4;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContainerDnsTest {
  private static final List<Ipv4> NODE = List.of(Ipv4.of("10.0.1.2"), Ipv4.of("10.0.2.2"));

  @Test
  void resolverOptionsWithoutAttemptsGetThreeAttempts() {
    assertEquals(
        new ContainerDns(List.of("10.0.1.2", "10.0.2.2"), List.of("attempts:3")),
        ContainerDns.of(NODE, List.of()));
    assertEquals(
        List.of("timeout:9", "rotate", "attempts:3"),
        ContainerDns.of(NODE, List.of("timeout:9", "rotate")).options());
  }

  @Test
  void ndotsOptionIsRemoved() {
    assertEquals(List.of("attempts:3"), ContainerDns.of(NODE, List.of("ndots:2")).options());
  }
}
