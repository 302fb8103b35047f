package dev.swarm.core.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BalancingRuleTest {
  /** Earlier releases wrote these texts, so an upgrade rewrites no rule. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "dnat to 10.0.1.5",
        "dnat to numgen random mod 2 map { 0 : 10.0.1.5, 1 : 10.0.1.6 }",
        "meta l4proto sctp dnat to 10.0.0.5:80",
        "meta l4proto udp dnat ip addr . port to numgen random mod 2"
            + " map { 0 : 10.0.0.5 . 53, 1 : 10.0.0.6 . 5353 }"
      })
  void parsedRuleKeepsItsFingerprint(String text) {
    assertEquals(NftRuleHasher.of(text), BalancingRule.parse(text).orElseThrow().fingerprint());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "counter drop",
        "ct status dnat snat to 10.0.1.2",
        "ip daddr @ended meta l4proto tcp dnat to 10.0.1.2:1",
        "meta l4proto tcp dnat to 10.0.0.5",
        "dnat to numgen random mod 3 map { 0 : 10.0.1.5, 1 : 10.0.1.6 }"
      })
  void otherRuleIsNotParsed(String text) {
    assertEquals(Optional.empty(), BalancingRule.parse(text));
  }
}
