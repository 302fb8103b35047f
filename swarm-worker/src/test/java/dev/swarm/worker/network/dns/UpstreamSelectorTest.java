package dev.swarm.worker.network.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.network.dns.Answer.Elsewhere;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.sim.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpstreamSelectorTest {
  private static final Ipv4 RESOLVER = Ipv4.of("10.0.1.2");

  @TempDir Path directory;
  private FakeProcFilesystem proc;
  private Optional<Path> namespace = Optional.of(Path.of("/proc/self/ns/net"));
  private boolean internal;

  @BeforeEach
  void createHost() throws IOException {
    proc = new FakeProcFilesystem(directory.resolve("proc"));
    Files.writeString(
        directory.resolve("resolv.conf"), "nameserver 127.0.0.53\nnameserver 192.0.2.9\n");
  }

  private List<String> select(String... own) {
    NetworkShape shape =
        new NetworkShape(
            "overlay",
            "back",
            List.of(Ipv4Prefix.of("10.0.1.0/24")),
            4101,
            OptionalInt.empty(),
            /* ingress= */ false,
            internal);
    return new UpstreamSelector(
            ConfiguredServers.from((_, _) -> List.of(own), (_, _) -> namespace),
            new DnsDefaults(proc.directory(), directory.resolve("resolv.conf"), new VirtualTime()),
            RESOLVER::equals)
        .of(new Elsewhere("overlay", Ipv4.of("10.0.1.5"), List.of(shape))).stream()
            .map(server ->
                server.address().getAddress().getHostAddress()
                    + " from "
                    + server
                        .container()
                        .map(path -> "container")
                        .or(server::network)
                        .orElse("host"))
            .toList();
  }

  @Test
  void hostsDnsServersAreQueriedFromTheHostNamespaceByDefault() {
    assertEquals(List.of("127.0.0.53 from host", "192.0.2.9 from host"), select());
  }

  @Test
  void containerDnsServersOverrideEngineServersWhichOverrideHostServers() throws IOException {
    proc.process(7, "dockerd", "--dns=192.0.2.1");

    assertEquals(List.of("192.0.2.1 from container"), select());
    assertEquals(List.of("127.0.0.1 from container"), select("127.0.0.1"));
  }

  @Test
  void atMostThreeServersAreQueried() {
    assertEquals(3, select("192.0.2.1", "192.0.2.2", "192.0.2.3", "192.0.2.4").size());
  }

  @Test
  void localResolverAddressesAreSkippedAsUpstreamServers() {
    assertEquals(
        List.of("192.0.2.1 from container"), select("10.0.1.2", "127.0.0.11", "192.0.2.1"));
    assertEquals(select(), select("10.0.1.2"));
  }

  @Test
  void internalNetworkQueriesAreNeverSentFromTheHostNamespace() {
    internal = true;
    assertEquals(List.of("192.0.2.9 from container"), select());

    namespace = Optional.empty();
    assertEquals(List.of(), select());
    assertEquals(List.of("10.0.1.53 from overlay"), select("192.0.2.1", "10.0.1.53"));
  }

  @Test
  void serversAreQueriedFromHostOrOverlayIfContainerNamespaceIsMissing() {
    namespace = Optional.of(directory.resolve("resolv.conf"));

    assertEquals(
        List.of("192.0.2.1 from host", "10.0.1.53 from overlay"), select("192.0.2.1", "10.0.1.53"));
  }
}
