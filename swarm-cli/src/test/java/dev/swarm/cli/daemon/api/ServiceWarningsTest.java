package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceWarningsTest {
  @TempDir Path directory;
  private InProcessLeader leader;
  private EngineApiServer server;
  private RawHttpClient client;

  @BeforeEach
  void start() throws IOException {
    leader = new InProcessLeader(directory.toString());
    client = new RawHttpClient(directory.resolve("api.sock"));
    server = leader.serveApi(client.socket(), new FakeNode(), 47);
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
    leader.close();
  }

  private static String database(String constraints) {
    return """
    {"Name":"db","Labels":{"dev.swarm.reschedule-after":"5m"},
     "TaskTemplate":{"Placement":{"Constraints":[%s]},"ContainerSpec":
      {"Image":"b","Mounts":[{"Type":"volume","Source":"pgdata","Target":"/data"}]}}}
    """
        .formatted(constraints);
  }

  @Test
  void serviceThatMayLeaveItsVolumeGetsAWarning() throws IOException {
    JsonNode created = client.post("/services/create", database("")).json();
    assertTrue(created.at("/Warnings/0").asText().contains("volume pgdata"), created::toString);
    long version = client.get("/services/db").json().at("/Version/Index").asLong();
    JsonNode updated = client.post("/services/db/update?version=" + version, database("")).json();
    assertEquals(created.path("Warnings"), updated.path("Warnings"));
  }

  @Test
  void serviceWithVolumeAndNodeConstraintGetsNoWarning() throws IOException {
    String pinned = database("\"node.id==" + leader.nodeId() + "\"");
    JsonNode created = client.post("/services/create", pinned).json();
    assertTrue(created.path("Warnings").isNull(), created::toString);
  }
}
