package dev.swarm.cli.daemon.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.daemon.api.EngineApiServer.ListenAddresses;
import dev.swarm.cli.daemon.options.HostFlagParser.TcpFlags;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostFlagParserTest {
  private static final TcpFlags TLS = new TcpFlags(true, "ca", "cert", "key", false);
  private static final TcpFlags INSECURE = new TcpFlags(false, "", "", "", true);

  @Test
  void dockerdHostFormatsAreAccepted() {
    ListenAddresses listenAddresses =
        HostFlagParser.parse(
            List.of(
                "unix:///run/a.sock",
                "/run/b.sock",
                "tcp://127.0.0.1:2000",
                "tcp://[::1]:3/",
                "127.0.0.1:2001",
                "unix:///run/a.sock"),
            TcpFlags.NONE);
    assertEquals(
        List.of(Path.of("/run/a.sock"), Path.of("/run/b.sock")), listenAddresses.sockets());
    assertEquals(2000, listenAddresses.tcp().get(0).address().getPort());
    assertEquals(3, listenAddresses.tcp().get(1).address().getPort());
    assertEquals(2001, listenAddresses.tcp().get(2).address().getPort());
  }

  @Test
  void portDefaultsTo2375Or2376WithTls() {
    assertEquals(2375, port("tcp://127.0.0.1", TcpFlags.NONE));
    assertEquals(2376, port("tcp://127.0.0.1", TLS));
    assertEquals(2375, port("tcp://[::1]", TcpFlags.NONE));
  }

  private static int port(String host, TcpFlags flags) {
    return HostFlagParser.parse(List.of(host), flags).tcp().getFirst().address().getPort();
  }

  @Test
  void wildcardAddressRequiresTlsOrInsecureTcpFlag() {
    assertTrue(
        HostFlagParser.parse(List.of("tcp://:2375"), INSECURE)
            .tcp()
            .getFirst()
            .address()
            .getAddress()
            .isAnyLocalAddress());
    assertTrue(
        HostFlagParser.parse(List.of("tcp://0.0.0.0"), TLS).tcp().getFirst().tls().isPresent());
    assertTrue(
        refusal("tcp://0.0.0.0:2375", TcpFlags.NONE).contains("root access to this machine"));
    assertTrue(refusal("tcp://:2375", TcpFlags.NONE).contains("--insecure-tcp"));
  }

  @ParameterizedTest
  @CsvSource({
    "fd://, systemd",
    "run/a.sock, absolute",
    "http://x, tcp://ADDRESS:PORT",
    "tcp://127.0.0.1:x, no valid port",
    "tcp://127.0.0.1:70000, no valid port",
    "tcp://no.such.host.invalid:1, not an address",
  })
  void invalidHostIsRejectedWithAReason(String host, String part) {
    assertTrue(refusal(host, INSECURE).contains(part), refusal(host, INSECURE));
  }

  @Test
  void incompleteTlsFlagsAreRejected() {
    String unix = "unix:///run/a.sock";
    assertTrue(refusal(unix, new TcpFlags(false, "", "cert", "", false)).contains("--tlsverify"));
    assertTrue(refusal(unix, new TcpFlags(true, "ca", "", "key", false)).contains("--tlscert"));
    assertTrue(refusal(unix, TLS).contains("requires a tcp:// address"));
  }

  private static String refusal(String host, TcpFlags flags) {
    return String.valueOf(
        assertThrows(
                IllegalArgumentException.class, () -> HostFlagParser.parse(List.of(host), flags))
            .getMessage());
  }
}
