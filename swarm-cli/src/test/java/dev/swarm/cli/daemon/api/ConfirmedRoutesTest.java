package dev.swarm.cli.daemon.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.daemon.api.RawHttpClient.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfirmedRoutesTest {
  private static final String SERVICE =
      """
      {'Name':'shop_%s','Labels':{'com.docker.stack.namespace':'shop'},
       'TaskTemplate':{'ContainerSpec':{'Image':'web'}}}
      """;
  private static final String JOB =
      """
      {'Name':'report','Labels':{'dev.swarm.schedule':'@yearly'},'Mode':{'ReplicatedJob':{}},
       'TaskTemplate':{'ContainerSpec':{'Image':'report'}}}
      """;

  @TempDir Path directory;
  private InProcessLeader leader;
  private EngineApiServer server;
  private RawHttpClient client;

  @BeforeEach
  void start() throws IOException {
    leader = new InProcessLeader(directory.toString());
    client = new RawHttpClient(directory.resolve("api.sock"));
    server = leader.serveApi(client.socket(), new FakeNode(), 47);
    create(SERVICE.formatted("web"));
    create(SERVICE.formatted("db"));
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
    leader.close();
  }

  private static JsonNode ok(Reply reply) {
    assertTrue(reply.status() < 300, reply::text);
    return reply.json();
  }

  private void create(String spec) throws IOException {
    var _ = ok(client.post("/services/create", spec.replace('\'', '"')));
  }

  private Reply send(String method, String path, String headers, String body) throws IOException {
    return client.send(
        method, path, "Content-Type: application/json\r\n" + headers, body.getBytes(UTF_8));
  }

  private String preview(String method, String path, String body) throws IOException {
    return ok(send(method, "/preview" + path, "", body)).path("Confirmation").asText();
  }

  private Reply confirm(String method, String path, String body, String confirmation)
      throws IOException {
    return send(method, path, "Swarm-Confirmation: " + confirmation + "\r\n", body);
  }

  private JsonNode service(String name) throws IOException {
    return ok(client.get("/services/" + name));
  }

  private List<JsonNode> specs() throws IOException {
    return List.of(service("shop_web").path("Spec"), service("shop_db").path("Spec"));
  }

  /** Sends a confirmed request twice, as a client does that has lost the first response. */
  private void confirmTwice(String method, String path, String body) throws IOException {
    String confirmation = preview(method, path, body);
    assertFalse(ok(confirm(method, path, body, confirmation)).has("AlreadyApplied"));
    assertTrue(ok(confirm(method, path, body, confirmation)).path("AlreadyApplied").asBoolean());
  }

  @Test
  void repeatedRunStartsTheJobOnce() throws IOException {
    create(JOB);
    confirmTwice("POST", "/services/report/runs", "");
    assertEquals(1, ok(client.get("/services/report/runs")).findValues("Number").size());
  }

  @Test
  void repeatedRemovalSucceedsAndSparesANewServiceOfThatName() throws IOException {
    String confirmation = preview("DELETE", "/services/shop_web", "");
    assertEquals(200, confirm("DELETE", "/services/shop_web", "", confirmation).status());
    assertEquals(404, client.get("/services/shop_web").status());
    assertEquals(200, confirm("DELETE", "/services/shop_web", "", confirmation).status());

    create(SERVICE.formatted("web"));
    assertEquals(200, confirm("DELETE", "/services/shop_web", "", confirmation).status());
    assertEquals(200, client.get("/services/shop_web").status());
  }

  @Test
  void repeatedUpdateSucceedsDespiteItsOutdatedVersion() throws IOException {
    JsonNode before = service("shop_web");
    ObjectNode spec = before.withObject("/Spec");
    spec.withObject("/Mode/Replicated").put("Replicas", 3);
    confirmTwice(
        "POST",
        "/services/shop_web/update?version=" + before.at("/Version/Index"),
        spec.toString());
    assertEquals(3, service("shop_web").at("/Spec/Mode/Replicated/Replicas").asInt());
  }

  @Test
  void stackStopsStartsAndRestartsOnce() throws IOException {
    List<JsonNode> running = specs();
    confirmTwice("POST", "/stacks/shop/stop", "");
    assertTrue(specs().stream().noneMatch(running::contains));
    confirmTwice("POST", "/stacks/shop/start", "");
    assertEquals(running, specs());

    confirmTwice("POST", "/stacks/shop/restart", "");
    for (JsonNode spec : specs()) {
      assertEquals(1, spec.at("/TaskTemplate/ForceUpdate").asInt());
    }
  }

  @Test
  void stopThatWouldNowStopAnotherServiceStopsNothing() throws IOException {
    List<JsonNode> running = specs();
    String confirmation = preview("POST", "/stacks/shop/stop", "");
    create(SERVICE.formatted("cache"));

    Reply refusal = confirm("POST", "/stacks/shop/stop", "", confirmation);
    assertEquals(412, refusal.status(), refusal::text);
    assertTrue(refusal.message().contains("shop_cache"), refusal::text);
    assertEquals(running, specs());
  }

  @Test
  void stopThatWouldNowStopLessIsApplied() throws IOException {
    JsonNode running = service("shop_web").path("Spec");
    String confirmation = preview("POST", "/stacks/shop/stop", "");
    assertEquals(200, send("DELETE", "/services/shop_db", "", "").status());

    var _ = ok(confirm("POST", "/stacks/shop/stop", "", confirmation));
    assertFalse(running.equals(service("shop_web").path("Spec")));
  }

  private boolean withdrawalIsTooLate(String confirmation) throws IOException {
    String body = "{\"Confirmation\":\"%s\"}".formatted(confirmation);
    return ok(client.post("/swarm/confirmations/withdraw", body)).get("AlreadyApplied").asBoolean();
  }

  @Test
  void withdrawalStopsADelayedRequestOrSaysThatItWasApplied() throws IOException {
    String delayed = preview("DELETE", "/services/shop_web", "");
    assertFalse(withdrawalIsTooLate(delayed));
    assertEquals(400, confirm("DELETE", "/services/shop_web", "", delayed).status());
    assertEquals(200, client.get("/services/shop_web").status());

    String applied = preview("DELETE", "/services/shop_web", "");
    assertEquals(200, confirm("DELETE", "/services/shop_web", "", applied).status());
    assertTrue(withdrawalIsTooLate(applied));
  }

  @Test
  void malformedConfirmationOrOneWithoutAPreviewIsRejected() throws IOException {
    assertEquals(400, confirm("DELETE", "/services/shop_web", "", "yes").status());
    assertEquals(200, client.get("/services/shop_web").status());

    String confirmation = preview("DELETE", "/services/shop_web", "");
    Reply reply = confirm("POST", "/networks/create", "{\"Name\":\"back\"}", confirmation);
    assertEquals(400, reply.status());
    assertTrue(reply.message().contains("has no preview"), reply::text);
  }
}
