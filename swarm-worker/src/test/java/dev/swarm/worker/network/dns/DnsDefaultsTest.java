package dev.swarm.worker.network.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.sim.VirtualTime;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DnsDefaultsTest {
  @TempDir Path directory;
  private final VirtualTime time = new VirtualTime();
  private FakeProcFilesystem proc;
  private Path resolvConf;
  private DnsDefaults defaults;

  @BeforeEach
  void createHost() throws IOException {
    proc = new FakeProcFilesystem(directory.resolve("proc"));
    resolvConf = directory.resolve("resolv.conf");
    defaults = new DnsDefaults(proc.directory(), resolvConf, time);
  }

  private static List<String> texts(List<InetSocketAddress> servers) {
    return servers.stream().map(server -> server.getAddress().getHostAddress()).toList();
  }

  @Test
  void readsDockerdDnsFlagsWithAndWithoutEqualsSign() throws IOException {
    proc.process(
        7, "dockerd", "--dns", "192.0.2.1,192.0.2.2", "--dns=192.0.2.3", "--dns-opt=rotate");

    assertEquals(List.of("192.0.2.1", "192.0.2.2", "192.0.2.3"), texts(defaults.engineServers()));
    assertEquals(List.of("rotate"), defaults.options(List.of()));
  }

  @Test
  void readsDaemonJsonInTheEnginesMountNamespace() throws IOException {
    FakeProcFilesystem.write(
        proc.process(7, "dockerd").resolve("root/etc/docker/daemon.json"),
        "\uFEFF{\"dns\":[\"192.0.2.1\"],\"dns-opts\":[\"edns0\"]}");

    assertEquals(List.of("192.0.2.1"), texts(defaults.engineServers()));
    assertEquals(List.of("edns0"), defaults.options(List.of()));
  }

  @Test
  void dnsServersAreReadFromTheFileNamedByTheConfigFileFlag() throws IOException {
    FakeProcFilesystem.write(
        proc.process(7, "dockerd", "--config-file", "own.json").resolve("cwd/own.json"),
        "{\"dns\":[\"192.0.2.1\"]}");

    assertEquals(List.of("192.0.2.1"), texts(defaults.engineServers()));
  }

  @Test
  void dnsFlagsStillApplyIfDaemonJsonIsMalformed() throws IOException {
    FakeProcFilesystem.write(
        proc.process(7, "dockerd", "--dns=192.0.2.1").resolve("root/etc/docker/daemon.json"), "{");

    assertEquals(List.of("192.0.2.1"), texts(defaults.engineServers()));
  }

  @Test
  void onlyDockerdWithTheSameUserAndNamespacesSuppliesDnsServers() throws IOException {
    proc.process(3, "x (dockerd) y", "--dns=192.0.2.3");
    FakeProcFilesystem.write(
        proc.process(4, "dockerd", "--dns=192.0.2.4").resolve("status"), "Uid:\t1000\t1000\n");
    Path nested = proc.process(5, "dockerd", "--dns=192.0.2.5").resolve("ns/net");
    Files.delete(nested);
    Files.createSymbolicLink(nested, Path.of("net:[2]"));
    proc.process(7, "dockerd", "--dns=192.0.2.7");

    assertEquals(List.of("192.0.2.7"), texts(defaults.engineServers()));
  }

  @Test
  void changedSettingsApplyWhenTheEngineHasRestarted() throws IOException {
    Path first = proc.process(7, "dockerd");
    FakeProcFilesystem.write(
        first.resolve("root/etc/docker/daemon.json"), "{\"dns\":[\"192.0.2.1\"]}");
    assertEquals(List.of("192.0.2.1"), texts(defaults.engineServers()));

    FakeProcFilesystem.write(
        first.resolve("root/etc/docker/daemon.json"), "{\"dns\":[\"192.0.2.2\"]}");
    time.pass(Duration.ofMinutes(1));
    assertEquals(List.of("192.0.2.1"), texts(defaults.engineServers()));

    Files.delete(first.resolve("stat"));
    assertEquals(List.of("192.0.2.1"), texts(defaults.engineServers()));

    proc.process(8, "dockerd", "--dns=192.0.2.3");
    time.pass(Duration.ofMinutes(1));
    assertEquals(List.of("192.0.2.3"), texts(defaults.engineServers()));
  }

  @Test
  void optionsComeFromTheContainerThenTheEngineThenTheHost() throws IOException {
    Files.writeString(resolvConf, "options edns0 # comment\noptions trust-ad\n");
    assertEquals(List.of("edns0", "trust-ad"), defaults.options(List.of()));

    proc.process(7, "dockerd", "--dns-opt", "rotate");
    time.pass(Duration.ofMinutes(1));
    assertEquals(List.of("rotate"), defaults.options(List.of()));
    assertEquals(List.of("use-vc"), defaults.options(List.of("use-vc")));
  }

  @Test
  void invalidResolvConfLinesAndLatin1CommentsAreSkipped() throws IOException {
    assertEquals(List.of(), defaults.hostServers());

    Files.write(
        resolvConf,
        List.of(
            "# B\u00fcro",
            "# nameserver 192.0.2.1",
            "",
            "search example.org",
            "nameserver 127.0.0.53",
            "nameserver",
            "nameserver not.an.address",
            "  nameserver\t10.0.0.2 # mine",
            "nameserver fe80::1"),
        StandardCharsets.ISO_8859_1);

    assertEquals(
        List.of("127.0.0.53", "10.0.0.2", "fe80:0:0:0:0:0:0:1"), texts(defaults.hostServers()));
  }
}
