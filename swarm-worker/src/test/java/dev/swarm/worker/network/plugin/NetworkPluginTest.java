package dev.swarm.worker.network.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.worker.os.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkPluginTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String NETWORK =
      """
      {"NetworkID": "network01", "IPv4Data": [{"Pool": "10.0.1.0/24", "Gateway": "10.0.1.1/24"}],
       "Options": {"com.docker.network.generic": {"dev.swarm.network": "back"}}}\
      """;
  private static final String ENDPOINT =
      """
      {"NetworkID": "network01", "EndpointID": "endpoint01",
       "Interface": {"Address": "10.0.1.5/24", "MacAddress": ""}}\
      """;
  private static final String IDS =
      """
      {"NetworkID": "network01", "EndpointID": "endpoint01"}\
      """;

  private final FakeEndpointConnector panel = new FakeEndpointConnector();
  private NetworkPlugin plugin;

  @BeforeEach
  void start() throws IOException {
    plugin = new NetworkPlugin(new MemoryDisk());
  }

  private void comeUp() throws IOException {
    plugin.keepNetworks(new MemoryDisk());
    plugin.connect(panel, panel);
  }

  private JsonNode call(String name, String request) {
    try {
      return plugin.answer(name, JSON.readTree(request));
    } catch (JsonProcessingException e) {
      throw new AssertionError(e);
    }
  }

  private void granted(String name, String request) {
    JsonNode answer = call(name, request);
    assertFalse(answer.has("Err"), answer::toString);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "IpamDriver.RequestPool | {} | network create -d overlay",
        "IpamDriver.RequestPool | {'Pool': 'fd00::/64', 'V6': true} | do not support IPv6",
        "IpamDriver.RequestPool | {'Pool': '10.0.0.0/33'} | 10.0.1.5/24",
        "IpamDriver.RequestAddress | {'PoolID': '10.0.1.0/24', 'Address': ''} | swarm daemon's"
            + " socket",
        "IpamDriver.RequestAddress | {'PoolID': '10.0.1.0/24', 'Address': '10.0.2.5'} | not in"
            + " the network's subnet 10.0.1.0/24",
        "NetworkDriver.CreateNetwork | {'NetworkID': 'network02'} | network create -d overlay",
        "NetworkDriver.CreateNetwork | {'NetworkID': '../../x'} | not a valid Docker Engine ID",
        "NetworkDriver.CreateEndpoint | {'NetworkID': 'network02', 'EndpointID': 'endpoint02'} | no"
            + " network network02",
        "NetworkDriver.CreateEndpoint | {'NetworkID': 'network01', 'EndpointID': 'endpoint02',"
            + " 'Interface': {'Address': 'x'}} | 10.0.1.5/24",
        "NetworkDriver.CreateEndpoint | {'NetworkID': 'network01', 'EndpointID': 'endpoint02',"
            + " 'Interface': {'Address': '10.0.1.5/24', 'MacAddress': '02:00:00:00:00:01'}} |"
            + " 02:42:0a:00:01:05",
        "NetworkDriver.Join | {'NetworkID': 'network01', 'EndpointID': 'endpoint02'} | no endpoint"
            + " endpoint02",
        "NetworkDriver.Join | {'NetworkID': 'network01', 'EndpointID': 7} | must be a string",
        "NetworkDriver.ProgramExternalConnectivity | {'NetworkID': 'network01', 'EndpointID':"
            + " 'endpoint01', 'Options': {'com.docker.network.portmap': [{'Proto': 1}]}} | protocol"
            + " 1",
        "NetworkDriver.Fly | {} | Fly",
      })
  void invalidRequestIsRejectedWithAnErrorMessage(String name, String request, String words)
      throws IOException {
    comeUp();
    granted("NetworkDriver.CreateNetwork", NETWORK);
    JsonNode answer = call(name, request.replace('\'', '"'));
    // The engine reads "Err" from network drivers and "Error" from IPAM drivers.
    assertTrue(answer.path("Err").asText().contains(words), answer::toString);
    assertEquals(answer.path("Err"), answer.path("Error"));
    assertEquals(List.of(), plugin.outlets());
  }

  @Test
  void callsWaitForStartupAndFailWhileDisconnected() throws Exception {
    CompletableFuture<JsonNode> made =
        CompletableFuture.supplyAsync(() -> call("NetworkDriver.CreateNetwork", NETWORK));
    comeUp();
    assertFalse(made.get().has("Err"));
    granted("NetworkDriver.CreateEndpoint", ENDPOINT);
    plugin.disconnect("this node is in no swarm");
    assertEquals(
        "this node is in no swarm", call("NetworkDriver.Join", IDS).path("Err").textValue());
    plugin.connect(panel, panel);
    assertEquals(
        Map.of("SrcName", "swcendpoint0", "DstPrefix", "eth"),
        JSON.convertValue(call("NetworkDriver.Join", IDS).path("InterfaceName"), Map.class));
  }

  @Test
  void publishedPortsHostIpAndInterfaceNameSurviveAPluginRestart() throws IOException {
    MemoryDisk endpoints = new MemoryDisk();
    MemoryDisk networks = new MemoryDisk();
    plugin = new NetworkPlugin(endpoints);
    plugin.keepNetworks(networks);
    plugin.connect(panel, panel);
    granted("NetworkDriver.CreateNetwork", NETWORK);
    granted(
        "NetworkDriver.CreateEndpoint",
        ENDPOINT.replace(
            "}}", "}, \"Options\": {\"com.docker.network.endpoint.ifname\": \"data0\"}}"));
    granted(
        "NetworkDriver.ProgramExternalConnectivity",
        """
        {"NetworkID": "network01", "EndpointID": "endpoint01", "Options":
         {"com.docker.network.portmap": [{"Proto": 6, "Port": 80, "HostPort": 81, "HostIP": "127.0.0.1"}]}}
        """);

    plugin = new NetworkPlugin(endpoints);
    plugin.keepNetworks(networks);
    plugin.connect(panel, panel);

    assertEquals(
        List.of(new PublishedPort(PublishedPort.Transport.TCP, 81, 80, Ipv4.parse("127.0.0.1"))),
        plugin.outlets().getFirst().ports());
    assertEquals("data", call("NetworkDriver.Join", IDS).at("/InterfaceName/DstPrefix").asText());
  }

  @Test
  void disconnectedPluginRejectsEndpointsUntilItConnects() throws IOException {
    plugin.disconnect("the daemon cannot run");
    assertEquals(
        "the daemon cannot run",
        call("NetworkDriver.CreateEndpoint", ENDPOINT).path("Err").textValue());
    comeUp();
    granted("NetworkDriver.CreateNetwork", NETWORK);
    granted("NetworkDriver.CreateEndpoint", ENDPOINT);
  }

  /** The engine's start must not wait for a daemon that cannot run. */
  @Test
  void handshakeAndTeardownCallsSucceedBeforeStartup() {
    granted("Plugin.Activate", "{}");
    granted("NetworkDriver.GetCapabilities", "{}");
    granted("IpamDriver.GetCapabilities", "{}");
    granted("NetworkDriver.EndpointOperInfo", IDS);
    granted("NetworkDriver.RevokeExternalConnectivity", IDS);
    granted("NetworkDriver.Leave", IDS);
    granted("NetworkDriver.DeleteEndpoint", IDS);
    granted("IpamDriver.ReleaseAddress", "{}");
    granted("NetworkDriver.DeleteNetwork", IDS);
  }
}
