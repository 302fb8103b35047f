package dev.swarm.core.network.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.network.kernel.BalancingRule.Target;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.PublishedPort.Transport;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BalancingRuleTest {
  /** Earlier releases wrote these texts, so an upgrade rewrites no rule. */
  @Test
  void rulesKeepTheirReleasedTexts() {
    assertEquals(
        List.of(
            "dnat to numgen random mod 2 map { 0 : 10.0.0.5, 1 : 10.0.0.6 }", "dnat to 10.0.0.5"),
        chain(Optional.empty()));
    assertEquals(
        List.of(
            "meta l4proto udp dnat ip addr . port to numgen random mod 2"
                + " map { 0 : 10.0.0.5 . 53, 1 : 10.0.0.6 . 5353 }",
            "meta l4proto udp dnat to 10.0.0.5:53"),
        chain(Optional.of(Transport.UDP)));
    assertEquals(
        "meta l4proto sctp dnat to 10.0.0.5:53", chain(Optional.of(Transport.SCTP)).getLast());
  }

  private static List<String> chain(Optional<Transport> protocol) {
    List<Target> targets =
        List.of(new Target(Ipv4.of("10.0.0.5"), 53), new Target(Ipv4.of("10.0.0.6"), 5353));
    return BalancingRule.chain(protocol, targets).stream().map(BalancingRule::text).toList();
  }
}
