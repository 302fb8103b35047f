package dev.swarm.cli.daemon.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MetricsAddressParserTest {
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1:9323, 127.0.0.1, 9323",
    "9323, 127.0.0.1, 9323",
    ":9323, 0.0.0.0, 9323",
    "0.0.0.0:1, 0.0.0.0, 1",
    "[::1]:9323, 0:0:0:0:0:0:0:1, 9323",
  })
  void validAddressIsParsedIntoHostAndPort(String text, String host, int port) {
    InetSocketAddress address = MetricsAddressParser.parse(text);
    assertEquals(port, address.getPort());
    assertTrue(
        address.getAddress().getHostAddress().equals(host)
            || (host.equals("0.0.0.0") && address.getAddress().isAnyLocalAddress()),
        address::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "localhost", "127.0.0.1", "1.2.3.4:0", "0", "99999", "a b:1", "::1"})
  void addressWithoutValidHostAndPortIsRejected(String text) {
    String output =
        String.valueOf(
            assertThrows(IllegalArgumentException.class, () -> MetricsAddressParser.parse(text))
                .getMessage());
    assertTrue(output.startsWith("--metrics-addr " + text), output);
    assertTrue(output.contains("use 127.0.0.1:9323"), output);
  }
}
