package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ListFiltersTest {
  private static final String LABELS = "\"Labels\":{\"tier\":\"one\"}";

  @TempDir static Path directory;
  private static InProcessLeader leader;
  private static EngineApiServer server;
  private static RawHttpClient client;

  @BeforeAll
  static void start() throws IOException {
    leader = new InProcessLeader(directory.toString());
    client = new RawHttpClient(directory.resolve("api.sock"));
    server = leader.serveApi(client.socket(), new FakeNode(), 52);
    assertEquals(204, client.send("DELETE", "/networks/ingress", "", new byte[0]).status());
    create("networks", "{\"Name\":\"back\",\"Driver\":\"overlay\"," + LABELS + "}");
    create(
        "services",
        "{\"Name\":\"web\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"b\"}}," + LABELS + "}");
    create("secrets", "{\"Name\":\"key\",\"Data\":\"eA==\"," + LABELS + "}");
    create("configs", "{\"Name\":\"conf\",\"Data\":\"eA==\"," + LABELS + "}");
    JsonNode node = client.get("/nodes").json().get(0);
    String spec = "{\"Role\":\"manager\",\"Availability\":\"active\"," + LABELS + "}";
    String update =
        "/nodes/%s/update?version=%s"
            .formatted(leader.nodeId(), node.at("/Version/Index").asText());
    assertEquals(200, client.post(update, spec).status());
    while (client.get("/tasks").json().isEmpty()) {
      Thread.onSpinWait(); // the service's task is created asynchronously
    }
  }

  private static void create(String kind, String spec) throws IOException {
    RawHttpClient.Reply reply = client.post("/" + kind + "/create", spec);
    assertEquals(201, reply.status(), reply::text);
  }

  @AfterAll
  static void stop() throws IOException {
    server.close();
    leader.close();
  }

  /** "ID" is a placeholder for the object's ID. */
  @ParameterizedTest
  @CsvSource({
    "nodes,    id,            ID,        none-such",
    "nodes,    membership,    accepted,  pending",
    "nodes,    node.label,    tier=one,  tier=two",
    "nodes,    role,          manager,   worker",
    "services, id,            ID,        none-such",
    "services, label,         tier,      tie",
    "services, label,         tier=one,  tier=two",
    "services, mode,          replicated, global",
    "services, name,          web,       back",
    "tasks,    desired-state, running,   shutdown",
    "tasks,    id,            ID,        none-such",
    "tasks,    label,         tier=one,  tier=two",
    "tasks,    name,          web.1,     back",
    "secrets,  id,            ID,        none-such",
    "secrets,  label,         tier=one,  tier=two",
    "secrets,  name,          ke,        ey",
    "secrets,  names,         key,       ke",
    "configs,  id,            ID,        none-such",
    "configs,  label,         tier=one,  tier=two",
    "configs,  name,          con,       onf",
    "configs,  names,         conf,      con",
    "networks, dangling,      true,      false",
    "networks, driver,        overlay,   bridge",
    "networks, id,            ID,        none-such",
    "networks, label,         tier=one,  tier=two",
    "networks, name,          back,      web",
    "networks, scope,         swarm,     local",
    "networks, type,          custom,    builtin",
  })
  void filterIncludesMatchingObjectsAndExcludesOthers(
      String kind, String filter, String fitting, String other) throws IOException {
    JsonNode all = list(kind, "{}");
    String id = all.get(0).path(kind.equals("networks") ? "Id" : "ID").textValue();
    String value = fitting.equals("ID") ? id : fitting;
    assertEquals(all, list(kind, "{\"%s\":[\"%s\"]}".formatted(filter, value)));
    assertEquals(all, list(kind, "{\"%s\":{\"%s\":true}}".formatted(filter, value)));
    assertEquals(0, list(kind, "{\"%s\":[\"%s\"]}".formatted(filter, other)).size());
  }

  /** These filters must name an existing object, so there is no non-matching case. */
  @ParameterizedTest
  @CsvSource({"service, web", "node, ID"})
  void tasksCanBeFilteredByServiceOrNode(String filter, String name) throws IOException {
    String value = name.equals("ID") ? leader.nodeId() : name;
    int expected = filter.equals("service") ? 1 : 0; // nothing runs on the node
    assertEquals(expected, list("tasks", "{\"%s\":[\"%s\"]}".formatted(filter, value)).size());
  }

  private static JsonNode list(String kind, String filters) throws IOException {
    String query = URLEncoder.encode(filters, StandardCharsets.UTF_8);
    RawHttpClient.Reply reply = client.get("/" + kind + "?filters=" + query);
    assertEquals(200, reply.status(), reply::text);
    return reply.json();
  }
}
