package dev.swarm.cli.daemon.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.FakeSleeper;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs commands that drop a volume's mount against the real Engine API and leader. */
@Timeout(60)
class DataPromptTest {
  private static final String LOSS = "service app_db no longer mounts volume app_data";
  private static final String WITHOUT = "services: {db: {image: postgres, deploy: {replicas: 0}}}";
  private static final String WITH =
      """
      services: {db: {image: postgres, deploy: {replicas: 0}, volumes: ["data:/data"]}}
      volumes: {data: {}}
      """;

  @TempDir Path directory;
  private InProcessLeader leader;
  private EngineApiServer server;
  private RawHttpClient client;
  private boolean terminal;
  private String answer = "";

  @BeforeEach
  void start() throws IOException {
    leader = new InProcessLeader(directory.toString());
    client = new RawHttpClient(directory.resolve("api.sock"));
    server = leader.serveApi(client.socket(), new FakeNode(), 47);
    run(0, "stack deploy -d --resolve-image never -c " + file(WITHOUT) + " app");
    run(0, "stack deploy --detach=false -q --resolve-image never -c " + file(WITH) + " app");
    NodeVolume copy = NodeVolume.of("app_data", new NodeId(leader.nodeId()));
    leader.apply(new Change.Put<>(StoredKinds.VOLUMES, copy.withServices(List.of("app_db"))));
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
    leader.close();
    assertEquals(List.of(), leader.faults);
  }

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("compose.yaml"), text);
  }

  /** Checks the exit code, and returns both output streams. */
  private String run(int code, String line) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    var environment =
        new CommandContext.ClientEnvironment(
            out,
            out,
            new ByteArrayInputStream(answer.getBytes(UTF_8)),
            Map.of(),
            InstantSource.system(),
            new FakeSleeper(),
            terminal);
    int actual =
        CommandDispatcher.run(List.of(line.split(" ")), "unix://" + client.socket(), environment);
    assertEquals(code, actual, bytes.toString(UTF_8));
    return bytes.toString(UTF_8);
  }

  private boolean isMounted() throws IOException {
    return client
        .get("/services/app_db")
        .json()
        .at("/Spec/TaskTemplate/ContainerSpec")
        .has("Mounts");
  }

  private String command(String template) throws IOException {
    return template.replace("FILE", file(WITHOUT).toString());
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "service update -d --mount-rm /data app_db",
        "service rollback -d app_db",
        "stack deploy -d --resolve-image never -c FILE app",
        "stack rollback -d app"
      })
  void terminalIsAskedBeforeAnythingChanges(String template) throws IOException {
    terminal = true;
    answer = "n\n";
    assertContains(LOSS, run(1, command(template)));
    assertTrue(isMounted());

    answer = "y\n";
    assertContains("Continue?", run(0, command(template)));
    assertFalse(isMounted());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "service update -d --mount-rm /data app_db",
        "service update -d --mount-add source=other,target=/data app_db",
        "stack deploy -d --resolve-image never -c FILE app",
        "compose -f FILE -p app up -d",
        "compose -f FILE -p app create"
      })
  void scriptFailsWithoutConsent(String template) throws IOException {
    String output = run(1, command(template));
    assertContains(LOSS, output);
    assertContains("--yes", output);
    assertContains("app_data", client.get("/services/app_db").json().path("Spec").toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "service update -d --yes --mount-rm /data app_db",
        "service update -d --leave-volumes --mount-rm /data app_db",
        "service update -d --rollback app_db",
        "service rollback -d app_db",
        "stack deploy -d --yes --resolve-image never -c FILE app",
        "stack deploy -d --leave-volumes --resolve-image never -c FILE app",
        "stack rollback -d app",
        "stack rollback -d --yes app",
        "compose -f FILE -p app up -d --yes",
        "compose -f FILE -p app up -d --leave-volumes"
      })
  void scriptWithConsentIsWarnedAndContinues(String template) throws IOException {
    assertContains(LOSS, run(0, command(template)));
    assertFalse(isMounted());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "service update -d --mount-rm /data app_db",
        "stack deploy -d --resolve-image never -c FILE app",
        "compose -f FILE -p app up -d"
      })
  void scriptNeedsNoConsentBelowFeatureLevel12(String template) throws IOException {
    leader.setFeatureLevel(11);

    assertContains(
        "feature level", run(1, command(template).replace(" -d", " -d --leave-volumes")));
    assertContains(LOSS, run(0, command(template)));
    assertFalse(isMounted());
  }

  @Test
  void flagReplacesTheQuestion() throws IOException {
    terminal = true;
    assertContains(LOSS, run(0, "stack rollback -d --yes app"));
    assertFalse(isMounted());
  }
}
