package dev.swarm.worker.network.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.worker.network.dns.HostsFile;
import dev.swarm.worker.os.MemoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SandboxTest {
  private static final String IDS = "'NetworkID': 'network01', 'EndpointID': 'endpoint01'";

  private static void call(NetworkPlugin plugin, String name, String fields) throws IOException {
    JsonNode request = new ObjectMapper().readTree("{" + (IDS + fields).replace('\'', '"') + "}");
    JsonNode answer = plugin.answer("NetworkDriver." + name, request);
    assertFalse(answer.has("Err"), answer::toString);
  }

  private static NetworkPlugin withEndpoint(MemoryDisk endpoints, String option, String hosts)
      throws IOException {
    NetworkPlugin plugin = new NetworkPlugin(endpoints);
    FakeEndpointConnector panel = new FakeEndpointConnector();
    plugin.keepNetworks(new MemoryDisk());
    plugin.connect(panel, panel);
    call(
        plugin,
        "CreateNetwork",
        ", 'IPv4Data': [{}], 'Options': {'com.docker.network.generic': {'dev.swarm.network':"
            + " 'in'}}");
    call(
        plugin,
        "CreateEndpoint",
        ", 'Interface': {'Address': '10.0.0.5/24'}, 'Options': {'%s': '%s'}"
            .formatted(option, hosts));
    return plugin;
  }

  private static Path hostsFile(Path root, String digit, String text) throws IOException {
    Path hosts = Path.of(HostsFile.path(root.toString(), digit.repeat(64)));
    Files.createDirectories(hosts.getParent());
    return Files.writeString(hosts, text);
  }

  @Test
  void standaloneContainerHasAPlainAddressUntilItDisconnects(@TempDir Path root)
      throws IOException {
    Path stale = hostsFile(root, "0", "::ffff:10.0.0.5\told\n");
    Files.setLastModifiedTime(stale, FileTime.fromMillis(0));
    Path own = hostsFile(root, "1", "172.17.0.2\tweb\n::ffff:10.0.0.5\tweb\n");
    Path peer = hostsFile(root, "2", "10.0.0.5\tadded\n");
    MemoryDisk endpoints = new MemoryDisk();
    NetworkPlugin plugin =
        withEndpoint(
            endpoints,
            HostsFile.UNMAP_OPTION,
            HostsFile.path(root.toString(), HostsFile.ANY_CONTAINER));

    call(plugin, "EndpointOperInfo", "");
    call(plugin, "EndpointOperInfo", "");
    assertEquals("172.17.0.2\tweb\n10.0.0.5\tweb\n", Files.readString(own));

    call(new NetworkPlugin(endpoints), "DeleteEndpoint", "");
    assertEquals("172.17.0.2\tweb\n", Files.readString(own));
    assertEquals("::ffff:10.0.0.5\told\n", Files.readString(stale));
    assertEquals("10.0.0.5\tadded\n", Files.readString(peer));
  }

  @Test
  void namespaceAndHostsFileAreRememberedAcrossARestart(@TempDir Path root) throws IOException {
    Path hosts = hostsFile(root, "0", "10.0.0.5\tweb\n10.0.1.5\tweb\n");
    MemoryDisk endpoints = new MemoryDisk();
    NetworkPlugin plugin = withEndpoint(endpoints, HostsFile.OPTION, hosts.toString());
    assertEquals(Optional.empty(), plugin.namespace("in", Ipv4.of("10.0.0.5")));
    call(plugin, "Join", ", 'SandboxKey': '/var/run/docker/netns/abc'");

    NetworkPlugin restarted = new NetworkPlugin(endpoints);
    call(restarted, "EndpointOperInfo", "");

    assertEquals(
        Optional.of(Path.of("/var/run/docker/netns/abc")),
        restarted.namespace("in", Ipv4.of("10.0.0.5")));
    assertEquals("10.0.1.5\tweb\n", Files.readString(hosts));
  }
}
