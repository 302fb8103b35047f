package dev.swarm.cli.daemon.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.FakeSleeper;
import dev.swarm.cli.client.command.framework.CommandContext.ClientEnvironment;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.api.InvalidRequestException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sets the swarm's default for {@code --reschedule-after} on the real Engine API and leader. */
class RescheduleDefaultTest {
  @TempDir Path directory;
  private InProcessLeader leader;
  private EngineApiServer server;
  private RawHttpClient http;
  private SwarmClient swarm;

  @BeforeEach
  void start() throws IOException {
    leader = new InProcessLeader(directory.toString());
    http = new RawHttpClient(directory.resolve("api.sock"));
    server = leader.serveApi(http.socket(), new FakeNode(), 47);
    swarm = SwarmClient.of(leader.channel());
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
    leader.close();
  }

  private String run(String line) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(out, true, UTF_8);
    int code =
        CommandDispatcher.run(
            List.of(line.split(" ")),
            "unix://" + http.socket(),
            new ClientEnvironment(
                both,
                both,
                InputStream.nullInputStream(),
                Map.of(),
                InstantSource.system(),
                new FakeSleeper(),
                false));
    assertEquals(0, code, out.toString(UTF_8));
    return out.toString(UTF_8).replaceAll(" +", " ");
  }

  private void update(String spec) throws IOException {
    JsonNode version = http.get("/swarm").json().at("/Version/Index");
    assertEquals(200, http.post("/swarm/update?version=" + version, spec).status());
  }

  @Test
  void settingSurvivesOtherClientsUpdatesUntilItIsReset() throws IOException {
    run("update --reschedule-after 1h");
    // Docker's CLI sends back the spec that it read, and other clients send only their changes.
    update(http.get("/swarm").json().path("Spec").toString());
    update("{\"Orchestration\":{\"TaskHistoryRetentionLimit\":2}}");
    assertTrue(run("info").contains("Reschedule after: 1h"));

    run("update --reschedule-after default");
    assertTrue(run("info").contains("Reschedule after: never"));
  }

  @Test
  void javaClientSetsAndResetsTheSetting() {
    swarm.setRescheduleAfter("10m");
    assertThrows(InvalidRequestException.class, () -> swarm.setRescheduleAfter("soon"));
    assertEquals(Optional.of("10m"), swarm.rescheduleAfter());

    swarm.setRescheduleAfter("default");
    assertEquals(Optional.empty(), swarm.rescheduleAfter());
  }
}
