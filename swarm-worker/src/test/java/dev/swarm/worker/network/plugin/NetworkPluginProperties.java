package dev.swarm.worker.network.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.worker.network.Outlet;
import dev.swarm.worker.os.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class NetworkPluginProperties {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final List<String> NETWORKS = List.of("network000a", "network000b");
  private static final List<String> ENDPOINTS =
      List.of("endpoint1xx", "endpoint2xx", "endpoint3xx");

  /** These calls must never fail. */
  private static final List<String> TEARDOWN_CALLS =
      List.of(
          "NetworkDriver.RevokeExternalConnectivity",
          "NetworkDriver.Leave",
          "NetworkDriver.DeleteEndpoint",
          "NetworkDriver.DeleteNetwork");

  private static final List<String> SETUP_CALLS =
      List.of(
          "NetworkDriver.CreateNetwork",
          "NetworkDriver.CreateEndpoint",
          "NetworkDriver.Join",
          "NetworkDriver.ProgramExternalConnectivity",
          "NetworkDriver.EndpointOperInfo");

  record Call(String name, String network, String endpoint, int host) {
    JsonNode request() {
      ObjectNode request = JSON.createObjectNode();
      request.put("NetworkID", network).put("EndpointID", endpoint);
      ObjectNode options = request.putObject("Options");
      options
          .putObject("com.docker.network.generic")
          .put(EngineNetwork.NETWORK, "cluster" + network)
          .put(EngineNetwork.GATEWAY, "10.0.0.2");
      options
          .putArray("com.docker.network.portmap")
          .addObject()
          .put("Proto", 6)
          .put("Port", 80)
          .put("HostPort", 8000 + host);
      request.putArray("IPv4Data").addObject().put("Pool", "10.0.0.0/24");
      request.putObject("Interface").put("Address", "10.0.0." + host + "/24");
      return request;
    }
  }

  @Provide
  Arbitrary<List<Call>> calls() {
    return Combinators.combine(
            Arbitraries.of(SETUP_CALLS.stream().toList()).edgeCases(edges -> edges.none()),
            Arbitraries.of(TEARDOWN_CALLS),
            Arbitraries.integers().between(0, 3),
            Arbitraries.of(NETWORKS),
            Arbitraries.of(ENDPOINTS),
            Arbitraries.integers().between(3, 5))
        .as((forth, back, which, network, endpoint, host) ->
            new Call(which == 0 ? back : forth, network, endpoint, host))
        .list()
        .ofMaxSize(40);
  }

  @Property
  void deletedEndpointsLeaveNothingBehind(@ForAll("calls") List<Call> calls) throws IOException {
    MemoryDisk endpoints = new MemoryDisk();
    FakeEndpointConnector panel = new FakeEndpointConnector();
    NetworkPlugin plugin = new NetworkPlugin(endpoints);
    plugin.keepNetworks(new MemoryDisk());
    plugin.connect(panel, panel);
    for (Call call : calls) {
      JsonNode answer = plugin.answer(call.name(), call.request());
      assertFalse(TEARDOWN_CALLS.contains(call.name()) && answer.has("Err"), answer::toString);
      assertVethPairsMatchEndpoints(plugin, panel);
    }
    takeBack(plugin);
    assertNothingIsLeft(plugin, panel, endpoints);
  }

  /** Calls from a killed engine may still be running while its successor deletes the endpoints. */
  @Property(tries = 200)
  void endpointsDeletedDuringConcurrentCallsLeaveNothingBehind(@ForAll("calls") List<Call> calls)
      throws IOException {
    MemoryDisk endpoints = new MemoryDisk();
    FakeEndpointConnector panel = new FakeEndpointConnector();
    NetworkPlugin plugin = new NetworkPlugin(endpoints);
    plugin.keepNetworks(new MemoryDisk());
    plugin.connect(panel, panel);
    for (String network : NETWORKS) {
      plugin.answer(SETUP_CALLS.get(0), new Call("", network, "", 3).request());
    }
    for (String endpoint : ENDPOINTS) {
      plugin.answer(SETUP_CALLS.get(1), new Call("", NETWORKS.get(0), endpoint, 3).request());
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Call call : calls) {
        // Endpoint IDs are never reused, so each endpoint is created only once.
        if (!call.name().equals("NetworkDriver.CreateEndpoint")) {
          threads.execute(() -> plugin.answer(call.name(), call.request()));
        }
      }
      threads.execute(() -> takeBack(plugin));
    }
    assertNothingIsLeft(plugin, panel, endpoints);
  }

  private static void takeBack(NetworkPlugin plugin) {
    for (String endpoint : ENDPOINTS) {
      JsonNode request = new Call("", NETWORKS.get(0), endpoint, 3).request();
      assertFalse(plugin.answer("NetworkDriver.Leave", request).has("Err"));
      assertFalse(plugin.answer("NetworkDriver.DeleteEndpoint", request).has("Err"));
    }
  }

  private static void assertVethPairsMatchEndpoints(
      NetworkPlugin plugin, FakeEndpointConnector panel) {
    Set<String> known = new TreeSet<>();
    for (Outlet endpoint : plugin.outlets()) {
      known.add(endpoint.network() + " " + endpoint.address() + " " + endpoint.suffix());
    }
    Set<String> unknown = new TreeSet<>(panel.vethPairs);
    unknown.removeAll(known);
    assertEquals(Set.of(), unknown);
  }

  private static void assertNothingIsLeft(
      NetworkPlugin plugin, FakeEndpointConnector panel, MemoryDisk endpoints) throws IOException {
    assertEquals(List.of(), plugin.outlets());
    assertEquals(Set.of(), panel.vethPairs);
    assertEquals(Map.of(), panel.ports);
    assertEquals(Map.of(), endpoints.readAll());
  }
}
