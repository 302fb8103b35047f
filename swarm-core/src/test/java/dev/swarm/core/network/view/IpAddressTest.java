package dev.swarm.core.network.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class IpAddressTest {
  private static IpAddress parse(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  @Test
  void addressesArePrintedInCanonicalForm() {
    Map.of(
            "192.0.2.1", "192.0.2.1",
            "::ffff:192.0.2.1", "192.0.2.1",
            "FD00:0:0:0:0:0:0:0A", "fd00::a",
            "2001:db8:0:0:1:0:0:1", "2001:db8::1:0:0:1",
            "2001:0:0:1:0:0:0:1", "2001:0:0:1::1",
            "2001:db8:0:1:1:1:1:1", "2001:db8:0:1:1:1:1:1",
            "fd00:1:0:0:0:0:0:0", "fd00:1::",
            "0:0:0:0:0:0:0:0", "::")
        .forEach((text, canonical) -> {
          assertEquals(canonical, parse(text).toString());
          assertEquals(Optional.of(parse(text)), IpAddress.of(parse(text).bytes()));
        });
  }

  @Test
  void hostnamesBracketsAndZonesAreRejected() {
    for (String text : List.of("", "localhost", "1", "[fd00::1]", "fe80::1%1", "fd00::1 x", ":")) {
      assertEquals(Optional.empty(), IpAddress.parse(text), text);
    }
  }

  @Test
  void onlyRoutableUnicastAddressesAreValidHostAddresses() {
    assertTrue(parse("fd00::1").isHost());
    assertTrue(parse("2001:db8::1").isHost());
    for (String text : List.of("::", "::1", "fe80::1", "ff02::1", "::ffff:127.0.0.1")) {
      assertFalse(parse(text).isHost(), text);
    }
  }

  @Test
  void orderIsNumericWithIpv4First() {
    List<IpAddress> sorted =
        List.of(parse("9.0.0.1"), parse("200.0.0.1"), parse("2001:db8::1"), parse("fd00::1"));
    assertEquals(sorted, sorted.reversed().stream().sorted(IpAddress::compare).toList());
  }
}
