package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.config.Build;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.Service;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MergedEngineAndSwarmResponsesTest {
  @TempDir Path directory;
  private ApiServerFixture apiServerFixture;

  @BeforeEach
  void start() throws IOException {
    apiServerFixture = new ApiServerFixture(directory);
    Network.Builder network = Network.newBuilder().setId("swarmnet");
    network.getSpecBuilder().getAnnotationsBuilder().setName("back");
    apiServerFixture.leader.networks.put("swarmnet", network.build());
    // Clients that name "bridge" mean the engine's network, not this one.
    Network.Builder predefined = Network.newBuilder().setId("predefined");
    predefined
        .getSpecBuilder()
        .getAnnotationsBuilder()
        .setName("bridge")
        .putLabels("com.docker.swarm.predefined", "true");
    apiServerFixture.leader.networks.put("predefined", predefined.build());
    apiServerFixture.engine.json.put(
        "/networks?",
        "[{\"Id\":\"aa\",\"Name\":\"bridge\"},{\"Id\":\"swarmnet\",\"Name\":\"back\"}]");
    apiServerFixture.engine.json.put(
        "/info", "{\"Name\":\"e\",\"Swarm\":{\"LocalNodeState\":\"inactive\"}}");
  }

  @AfterEach
  void stop() throws IOException {
    apiServerFixture.close();
  }

  @Test
  void advertisedApiVersionsAreSupportedByDaemonAndEngine() throws IOException {
    RawHttpClient.Reply ping = apiServerFixture.client.get("/_ping");
    assertEquals("1.41", ping.headers().get("api-version"));
    assertEquals("1", ping.headers().get("builder-version"));
    assertEquals("true", ping.headers().get("docker-experimental"));
    assertEquals("active/manager", ping.headers().get("swarm"));
    JsonNode version = apiServerFixture.client.get("/version").json();
    assertEquals("20.10", version.path("Version").textValue());
    assertEquals("1.41", version.path("ApiVersion").textValue());
    assertEquals("1.24", version.path("MinAPIVersion").textValue());
    assertEquals("Engine", version.at("/Components/0/Name").textValue());
    assertEquals("Swarm", version.at("/Components/1/Name").textValue());
    assertEquals("0.1.0", version.at("/Components/1/Version").textValue());
    assertEquals(Build.commit(), version.at("/Components/1/Details/GitCommit").textValue());
  }

  @Test
  void infoWarnsAboutObjectsThatTheLeaderHasStoppedReconciling() throws IOException {
    assertTrue(apiServerFixture.client.get("/info").json().path("Warnings").isMissingNode());
    apiServerFixture.leader.quarantined = List.of("slot 3 of service web");
    JsonNode info = apiServerFixture.client.get("/info").json();
    String warning = info.at("/Warnings/0").textValue();
    assertTrue(warning.startsWith("WARNING: slot 3 of service web: quarantined"), warning);
    assertEquals(warning, info.at("/Swarm/Warnings/0").textValue());
  }

  @Test
  void engineVersionIsCachedAcrossPings() throws IOException {
    for (int i = 0; i < 20; i++) {
      assertEquals(200, apiServerFixture.client.get("/_ping").status());
    }
    assertEquals(
        1,
        apiServerFixture.engine.heads.stream().filter(head -> head.contains("/version")).count());
  }

  @Test
  void infoCombinesEngineAndSwarmData() throws IOException {
    JsonNode info = apiServerFixture.client.get("/v1.40/info").json();
    assertEquals("e", info.path("Name").textValue());
    assertEquals("active", info.at("/Swarm/LocalNodeState").textValue());
    assertTrue(
        apiServerFixture.engine.heads.stream()
            .anyMatch(head -> head.startsWith("GET /v1.40/info ")));
  }

  @Test
  void networkKnownToEngineAndSwarmIsListedOnce() throws IOException {
    JsonNode list = apiServerFixture.client.get("/v1.41/networks?filters=").json();
    assertEquals(List.of("swarmnet", "aa"), list.findValuesAsText("Id"));
    apiServerFixture.node.status = FakeNode.WORKER;
    JsonNode local = apiServerFixture.client.get("/v1.41/networks?filters=").json();
    assertEquals(List.of("aa", "swarmnet"), local.findValuesAsText("Id"));
  }

  @Test
  void networkUsedByAServiceIsNotDangling() throws IOException {
    apiServerFixture.engine.json.put("/networks?", "[]");
    String dangling = "/v1.41/networks?filters=%7B%22dangling%22:%5B%22";
    assertEquals(1, apiServerFixture.client.get(dangling + "true%22%5D%7D").json().size());
    assertEquals(0, apiServerFixture.client.get(dangling + "false%22%5D%7D").json().size());
    Service.Builder web = Service.newBuilder().setId("web");
    web.getSpecBuilder().getTaskBuilder().addNetworksBuilder().setTarget("swarmnet");
    apiServerFixture.leader.services.put("web", web.build());
    assertEquals(0, apiServerFixture.client.get(dangling + "true%22%5D%7D").json().size());
    assertEquals(1, apiServerFixture.client.get(dangling + "false%22%5D%7D").json().size());
    assertEquals(400, apiServerFixture.client.get(dangling + "maybe%22%5D%7D").status());
  }

  @Test
  void creatingAServiceOnANodeLocalNetworkReturns403() throws IOException {
    apiServerFixture.engine.json.put("/networks/local", "{\"Name\":\"local\"}");
    RawHttpClient.Reply reply =
        apiServerFixture.client.post(
            "/services/create",
            "{\"Name\":\"w\",\"TaskTemplate\":{\"ContainerSpec\":{},\"Networks\":[{\"Target\":\"local\"}]}}");
    assertEquals(403, reply.status());
    assertTrue(reply.message().startsWith("network local is local to this node"), reply::message);
    assertEquals(
        403,
        apiServerFixture
            .client
            .post("/networks/create", "{\"Name\":\"x\",\"Driver\":\"overlay\",\"Scope\":\"local\"}")
            .status());
  }

  @Test
  void swarmNetworkRequestsAreServedAndLocalOnesProxied() throws Exception {
    String label = "\"Labels\":{\"dev.swarm.network.id\":\"swarmnet\"}";
    assertTrue(answered("back", "[{\"Name\":\"bridge\"}]", "{}").contains("\"Name\":\"back\""));
    assertTrue(
        answered("back", "[{\"Name\":\"back\"}]")
            .contains("network back is ambiguous (2 matches found based on name)"));
    assertTrue(answered("swarmn", "[]", "{}").contains("\"Name\":\"back\""));
    // The network's local instance is not a name conflict, and supplies the container list.
    String standIn = "{\"Name\":\"back\"," + label + ",\"Containers\":{\"c1\":{}}}";
    assertTrue(
        answered("back", "[" + standIn + "]", standIn).contains("\"Containers\":{\"c1\":{}}"));
    for (String request :
        List.of(
            "GET /v1.41/networks/bridge",
            "GET /networks/back?scope=local",
            "DELETE /networks/aa")) {
      try (SocketChannel client = apiServerFixture.send(request + " HTTP/1.1\nHost: x");
          FakeEngine.Call call = apiServerFixture.engine.next()) {
        assertTrue(call.head().startsWith(request + " HTTP/1.1"), call.head());
        assertTrue(client.isOpen());
      }
    }
  }

  @Test
  void swarmNetworkIsFoundWhileItsLocalInstanceIsBeingRemoved() throws Exception {
    try (SocketChannel client =
        apiServerFixture.send(
            "GET /networks/back?scope=swarm HTTP/1.1\nHost: x\nConnection: close")) {
      try (FakeEngine.Call call = apiServerFixture.engine.next()) {
        call.write("HTTP/1.1 404 Not Found\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}");
      }
      String reply = FakeEngine.readAll(client);
      assertTrue(reply.startsWith("HTTP/1.1 200") && reply.contains("swarmnet"), reply);
    }
  }

  @Test
  void localNetworkNameWinsOverASwarmNetworksIdPrefix() throws Exception {
    apiServerFixture.engine.json.remove("/networks?");
    apiServerFixture.engine.reply("/networks", "[{\"Id\":\"aa\",\"Name\":\"swarm\"}]");
    try (SocketChannel client = apiServerFixture.send("DELETE /networks/swarm HTTP/1.1\nHost: x");
        FakeEngine.Call call = apiServerFixture.engine.next()) {
      assertTrue(call.head().startsWith("DELETE /networks/swarm "), call.head());
      assertTrue(client.isOpen());
    }
    assertTrue(apiServerFixture.leader.networks.containsKey("swarmnet"));
    apiServerFixture.engine.honoursConnectionClose = true;
    // The docker CLI looks up a service's networks in this way.
    assertFalse(
        apiServerFixture.client.get("/networks/swarm?scope=swarm").text().contains("swarmnet"));

    apiServerFixture.engine.json.remove("/networks");
    apiServerFixture.engine.reply("/networks/swarm", "{\"Id\":\"aa\",\"Name\":\"swarm\"}");
    String service =
        "{\"Name\":\"w\",\"TaskTemplate\":{\"ContainerSpec\":{},\"Networks\":[{\"Target\":\"swarm\"}]}}";
    assertEquals(403, apiServerFixture.client.post("/services/create", service).status());
  }

  @Test
  void idPrefixOfASwarmNetworkAndALocalNetworkIsAmbiguous() throws Exception {
    assertTrue(
        answered("sw", "[{\"Id\":\"sw1\",\"Name\":\"mine\"}]")
            .contains("network sw is ambiguous (2 matches found based on ID prefix)"));
  }

  @Test
  void swarmNetworkWithoutIpv4IsRejected() throws IOException {
    RawHttpClient.Reply reply =
        apiServerFixture.client.post(
            "/networks/create", "{\"Name\":\"x\",\"Driver\":\"overlay\",\"EnableIPv4\":false}");
    assertEquals(400, reply.status());
    assertTrue(reply.message().startsWith("IPv4 cannot be disabled"), reply::message);
  }

  @Test
  void configOnlyNetworkIsCreatedInTheEngineWhateverItsDriver() throws Exception {
    String body = "{\"Name\":\"x\",\"Driver\":\"overlay\",\"ConfigOnly\":true}";
    String head =
        "POST /v1.41/networks/create HTTP/1.1\n"
            + "Host: x\n"
            + "Content-Type: application/json\n"
            + "Content-Length: ";
    try (SocketChannel client = apiServerFixture.send(head + body.length())) {
      ApiServerFixture.write(client, body);
      try (FakeEngine.Call call = apiServerFixture.engine.next()) {
        String sent = "{\"Name\":\"x\",\"ConfigOnly\":true}";
        assertEquals(sent, call.read(sent.length()));
      }
    }
  }

  private String answered(String network, String... local) throws Exception {
    try (SocketChannel client =
        apiServerFixture.send(
            "GET /networks/" + network + " HTTP/1.1\nHost: x\nConnection: close")) {
      for (String body : local) {
        try (FakeEngine.Call call = apiServerFixture.engine.next()) {
          call.write(
              "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: "
                  + body.length()
                  + "\r\n\r\n"
                  + body);
        }
      }
      return FakeEngine.readAll(client);
    }
  }

  @Test
  void pruneRemovesUnusedLocalAndSwarmNetworks() throws Exception {
    apiServerFixture.leader.networksInUse.add("used");
    for (String name : List.of("used", "ingress", "labelled")) {
      Network.Builder network = Network.newBuilder().setId(name);
      network.getSpecBuilder().setIngress(name.equals("ingress"));
      network.getSpecBuilder().getAnnotationsBuilder().setName(name).putLabels("keep", "yes");
      apiServerFixture.leader.networks.put(name, network.build());
    }
    try (SocketChannel client =
        apiServerFixture.send(
            "POST /v1.41/networks/prune HTTP/1.1\n"
                + "Host: x\nConnection: close\nContent-Length: 0")) {
      try (FakeEngine.Call call = apiServerFixture.engine.next()) {
        assertTrue(call.head().startsWith("POST /v1.41/networks/prune?filters="), call.head());
        assertTrue(
            URLDecoder.decode(call.head(), StandardCharsets.UTF_8)
                .contains("{\"label!\":[\"dev.swarm.network.id\"]}"),
            call.head());
        call.write(
            "HTTP/1.1 200 OK\r\nContent-Length: 28\r\n\r\n{\"NetworksDeleted\":[\"local\"]}"
                .replace("28", "29"));
        String reply = FakeEngine.readAll(client);
        assertTrue(reply.contains("\"local\""), reply);
        assertTrue(reply.contains("\"back\"") && reply.contains("\"labelled\""), reply);
        assertTrue(!reply.contains("\"used\"") && !reply.contains("\"ingress\""), reply);
      }
    }
  }

  @Test
  void pruneWithExcludedLabelKeepsLabelledLocalNetworksAndSwarmInstances() throws Exception {
    apiServerFixture.leader.networks.clear();
    apiServerFixture.engine.json.put(
        "/networks?",
        """
        [{"Id":"1","Name":"kept","Created":"2020-01-01T00:00:00Z","Labels":{"keep":"yes"}},
         {"Id":"2","Name":"instance","Created":"2020-01-01T00:00:00Z",
          "Labels":{"dev.swarm.network.id":"swarmnet"}},
         {"Id":"3","Name":"config","Created":"2020-01-01T00:00:00Z","ConfigOnly":true},
         {"Id":"4","Name":"recent","Created":"2022-01-01T00:00:00.5+01:00"},
         {"Id":"5","Name":"busy","Created":"2020-01-01T00:00:00Z","Labels":null},
         {"Id":"6","Name":"unused","Created":"2020-01-01T00:00:00Z","Labels":{"a":"b"}}]
        """);
    try (SocketChannel client =
        sendPrune("{\"label!\":[\"keep\"],\"until\":[\"2021-01-01T00:00:00Z\"]}")) {
      answerRemoval("5", "403 Forbidden");
      answerRemoval("6", "204 No Content");
      String reply = FakeEngine.readAll(client);
      assertTrue(reply.contains("{\"NetworksDeleted\":[\"unused\"]}"), reply);
    }
  }

  @Test
  void pruneKeepsOnlySwarmNetworksThatMatchAllExcludedLabels() throws Exception {
    apiServerFixture.leader.networks.clear();
    apiServerFixture.engine.json.put("/networks?", "[]");
    for (String tier : List.of("db", "web")) {
      Network.Builder network = Network.newBuilder().setId(tier);
      var annotations = network.getSpecBuilder().getAnnotationsBuilder();
      annotations.setName(tier).putLabels("keep", "yes").putLabels("tier", tier);
      apiServerFixture.leader.networks.put(tier, network.build());
    }
    try (SocketChannel client = sendPrune("{\"label!\":[\"keep\",\"tier=db\"]}")) {
      String reply = FakeEngine.readAll(client);
      assertTrue(reply.contains("{\"NetworksDeleted\":[\"web\"]}"), reply);
    }
  }

  private SocketChannel sendPrune(String filters) throws IOException {
    return apiServerFixture.send(
        "POST /v1.41/networks/prune?filters="
            + URLEncoder.encode(filters, StandardCharsets.UTF_8)
            + " HTTP/1.1\nHost: x\nConnection: close\nContent-Length: 0");
  }

  private void answerRemoval(String id, String status) throws Exception {
    try (FakeEngine.Call call = apiServerFixture.engine.next()) {
      assertTrue(call.head().matches("(?s)DELETE \\S*/networks/" + id + " .*"), call.head());
      call.write("HTTP/1.1 " + status + "\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
    }
  }

  /**
   * The engine disconnects right after its response, which must not close the client's connection.
   */
  @RepeatedTest(50)
  void aLocalNetworkIsCreatedByTheEngine() throws Exception {
    String body = "{\"Name\":\"n\",\"Driver\":\"bridge\",\"NobodyKnows\":1}";
    try (SocketChannel client =
        apiServerFixture.send(
            "POST /v1.41/networks/create HTTP/1.1\nHost: x\nContent-Type: application/json\n"
                + "Transfer-Encoding: chunked\nExpect: 100-continue")) {
      ApiServerFixture.write(
          client, Integer.toHexString(body.length()) + "\r\n" + body + "\r\n0\r\n\r\n");
      try (FakeEngine.Call call = apiServerFixture.engine.next()) {
        assertTrue(call.head().contains("Content-Length: " + body.length() + "\r\n"), call.head());
        assertTrue(!call.head().contains("Transfer-Encoding"), call.head());
        assertEquals(body, call.read(body.length()));
        call.write("HTTP/1.1 201 Created\r\nContent-Length: 0\r\n\r\n");
      }
      String head = FakeEngine.head(client);
      if (head.startsWith("HTTP/1.1 100")) {
        head = FakeEngine.head(client);
      }
      assertTrue(head.startsWith("HTTP/1.1 201 Created"), head);
      ApiServerFixture.write(client, "GET /_ping HTTP/1.0\r\nHost: x\r\n\r\n");
      String pong = FakeEngine.readAll(client);
      assertTrue(pong.endsWith("\r\n\r\nOK"), pong);
    }
  }
}
