package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Clients see a swarm network under one id everywhere. Docker Compose recreates a container whose
 * NetworkID is not the id in the network list.
 */
final class NetworkIdTranslationTest {
  private static final String SWARM_ID = "swarmnet01234567890123456";
  private static final String INSTANCE =
      json(
          "{'Id':'e1','Name':'back','Driver':'swarm','Scope':'local','Labels':"
              + "{'dev.swarm.network.id':'%s','dev.swarm.network.driver':'overlay'}}"
                  .formatted(SWARM_ID));
  private static final String CONTAINER =
      json(
          "{'Id':'c','Labels':{},'SizeRw':9007199254740993,'NetworkSettings':{'Networks':"
              + "{'back':{'NetworkID':'e1'},'bridge':{'NetworkID':'e2'}}}}");

  @TempDir Path directory;
  private ApiServerFixture apiServerFixture;

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static String filter(String name, String value) {
    String filters = json("{'%s':{'%s':true}}".formatted(name, value));
    return "filters=" + URLEncoder.encode(filters, StandardCharsets.UTF_8);
  }

  @BeforeEach
  void start() throws IOException {
    apiServerFixture = new ApiServerFixture(directory);
    apiServerFixture.node.status = FakeNode.WORKER;
    apiServerFixture.engine.reply("/networks?", "[" + INSTANCE + "]");
    apiServerFixture.engine.reply("/containers/json", "[" + CONTAINER + "]");
    apiServerFixture.engine.reply("/containers/c/json", CONTAINER);
  }

  @AfterEach
  void stop() throws IOException {
    apiServerFixture.close();
  }

  private String lastRequest() {
    return URLDecoder.decode(apiServerFixture.engine.heads.getLast(), StandardCharsets.UTF_8);
  }

  @Test
  void containerInspectShowsTheSwarmNetworkId() throws IOException {
    RawHttpClient.Reply reply = apiServerFixture.client.get("/v1.41/containers/c/json?size=1");
    assertEquals(CONTAINER.replace("e1", SWARM_ID), reply.text().strip());
    assertTrue(lastRequest().startsWith("GET /v1.41/containers/c/json?size=1 "), lastRequest());
  }

  @Test
  void containerListAndNetworkListShowTheSameNetworkId() throws IOException {
    JsonNode networks = apiServerFixture.client.get("/v1.41/networks?filters=").json();
    JsonNode containers = apiServerFixture.client.get("/v1.41/containers/json?all=1").json();
    assertEquals(
        List.of(networks.at("/0/Id").asText(), "e2"), containers.findValuesAsText("NetworkID"));
    assertTrue(lastRequest().contains("&all=1 "), lastRequest());
  }

  @ParameterizedTest
  @CsvSource({SWARM_ID + ",true", "swarmnet0123,true", "s,false", "back,false"})
  void containerFilterAcceptsTheSwarmId(String network, boolean translated) throws IOException {
    apiServerFixture.client.get("/v1.41/containers/json?" + filter("network", network));
    String values = json("['" + network + (translated ? "','e1']" : "']"));
    assertTrue(lastRequest().contains(values), lastRequest());
  }

  @ParameterizedTest
  @CsvSource({"true,0", "false,1"})
  void taskFilterIsAppliedByTheDaemon(String isTask, int count) throws IOException {
    String target = "/v1.41/containers/json?" + filter("is-task", isTask);
    assertEquals(count, apiServerFixture.client.get(target).json().size());
    assertTrue(lastRequest().contains("filters={} "), lastRequest());
  }

  @ParameterizedTest
  @CsvSource({
    "id,swarmnet,1",
    "id,e1,0",
    "driver,overlay,1",
    "driver,swarm,0",
    "scope,swarm,1",
    "scope,local,0"
  })
  void workerFiltersNetworksByTheirSwarmFields(String name, String value, int count)
      throws IOException {
    assertEquals(
        count, apiServerFixture.client.get("/v1.41/networks?" + filter(name, value)).json().size());
  }

  @Test
  void workerInspectsANetworkByItsShortId() throws Exception {
    apiServerFixture.engine.reply("/networks/back", INSTANCE);
    try (SocketChannel client =
        apiServerFixture.send("GET /networks/swarmnet0123 HTTP/1.0\nHost: x")) {
      try (FakeEngine.Call call = apiServerFixture.engine.next()) {
        call.write("HTTP/1.1 404 Not Found\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}");
      }
      String reply = FakeEngine.readAll(client);
      assertTrue(reply.contains(json("'Id':'" + SWARM_ID + "'")), reply);
    }
  }

  @Test
  void networkEventsHaveTheSwarmIdAndDriver() throws IOException {
    String event =
        json(
            "{'Type':'network','Action':'connect','Actor':{'ID':'%s','Attributes':{'type':'%s'}}}\n");
    apiServerFixture.engine.reply(
        "/events", event.formatted("e1", "swarm") + event.formatted("e2", "bridge"));
    RawHttpClient.Reply reply =
        apiServerFixture.client.get("/v1.41/events?since=1&until=2&" + filter("network", SWARM_ID));
    assertEquals(
        event.formatted(SWARM_ID, "overlay") + event.formatted("e2", "bridge"), reply.text());
    assertTrue(
        apiServerFixture.engine.heads.stream()
            .anyMatch(h -> h.contains("/events") && h.contains("%22e1%22")),
        apiServerFixture.engine.heads::toString);
  }
}
