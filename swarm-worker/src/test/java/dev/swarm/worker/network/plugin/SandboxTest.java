package dev.swarm.worker.network.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.core.network.Ipv4;
import dev.swarm.worker.disk.MemoryDisk;
import dev.swarm.worker.network.names.HostsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

  @Test
  void namespaceAndHostsFileAreRememberedAcrossARestart(@TempDir Path root) throws IOException {
    Path hosts = Path.of(HostsFile.path(root.toString(), "0".repeat(64)));
    Files.createDirectories(hosts.getParent());
    Files.writeString(hosts, "10.0.0.5\tweb\n10.0.1.5\tweb\n");
    MemoryDisk endpoints = new MemoryDisk();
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
            .formatted(HostsFile.OPTION, hosts));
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
