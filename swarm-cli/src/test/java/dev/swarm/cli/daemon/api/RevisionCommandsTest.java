package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.core.operation.deploy.DeployRequests;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the version and revision commands against the real Engine API and leader. */
@Timeout(60)
class RevisionCommandsTest {
  private static final String STACK =
      """
      services:
        web:
          image: nginx:1
          environment: {TOKEN: hunter2}
          configs: [site]
          deploy: {replicas: 0}
        db:
          image: postgres:15
          secrets: [key]
          deploy: {replicas: 0}
      configs:
        site: {content: SITE}
      secrets:
        key: {content: first}
      """;

  private record Outcome(int code, String out, String err) {}

  /** Lets the wait for stable tasks pass without real time. */
  private static final class InstantSleeper implements Sleeper {
    private long nanos;

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public void sleep(Duration duration) {
      nanos += duration.toNanos();
    }
  }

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
    assertEquals(List.of(), leader.faults);
  }

  private Outcome run(String input, String line) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code =
        CommandDispatcher.run(
            List.of(line.split(" ")),
            "unix://" + client.socket(),
            new CommandContext.ClientEnvironment(
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                Map.of(),
                InstantSource.system(),
                new InstantSleeper(),
                false));
    return new Outcome(
        code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private String ok(String input, String line) {
    Outcome outcome = run(input, line);
    assertEquals(0, outcome.code(), outcome::toString);
    return outcome.out();
  }

  private String ok(String line) {
    return ok("", line);
  }

  private String deploy(String site) {
    return ok(STACK.replace("SITE", site), "stack deploy -q --resolve-image never -c - app");
  }

  private JsonNode task(String service) throws IOException {
    return client.get("/services/" + service).json().at("/Spec/TaskTemplate");
  }

  @Test
  void aListOfConfigsHasTheirDataUnlessTheClientOmitsIt() throws IOException {
    deploy("one");

    assertEquals("b25l", client.get("/configs").json().at("/0/Spec/Data").asText());
    JsonNode brief = client.get("/configs?omitData=1").json().at("/0/Spec");
    assertEquals("app_site", brief.path("Name").asText());
    assertEquals("", brief.path("Data").asText());
  }

  @Test
  void editedConfigChangesOnlyItsServiceAndRollsBack() throws IOException {
    deploy("one");
    JsonNode web = task("app_web");
    JsonNode db = task("app_db");

    assertTrue(deploy("two").contains("Creating version 2 of config app_site\n"));
    assertEquals(db, task("app_db"));
    assertEquals("app_site\n", ok("config ls --format {{.Name}}"));
    assertTrue(ok("stack history app 2").contains("app_site@2"));

    String rollback = ok("stack rollback -q app");

    assertTrue(rollback.startsWith("Rolling back stack app to revision 1\n"), rollback);
    assertEquals(web, task("app_web"));
    assertEquals(1, client.get("/configs/app_site").json().path("DataVersion").asInt());
    assertEquals(
        """
        1/Succeeded/deploy/false
        2/Succeeded/deploy/false
        3/Succeeded/rollback to 1/true
        """,
        ok("stack history app --format {{.Revision}}/{{.Status}}/{{.Description}}/{{.Current}}"));
  }

  @Test
  void statusFollowsADetachedRollback() {
    deploy("one");
    deploy("two");

    ok("stack rollback -d app");

    String status = ok("stack status -q app");
    assertTrue(status.startsWith("Rolling back stack app to revision 1\n"), status);
    assertTrue(status.endsWith("Rollback of stack app: succeeded\n"), status);
    assertEquals("Succeeded\n".repeat(3), ok("stack history app --format {{.Status}}"));
  }

  @Test
  void stackTooLargeForTheManagersSupersedesTheRunningDeploy() throws IOException {
    String file = "services: {a: {image: a, deploy: {placement: {constraints: [node.id==x]}}}}\n";
    String deploy = "stack deploy -d --resolve-image never -c - app";
    ok(file, deploy);
    assertTrue(ok("stack status -d app").startsWith("Deploy of stack app: running\n"));

    // The wait for the first service fails, which spares the test the other requests.
    Outcome large =
        run(
            "services:\n  a: {image: a2, deploy: {placement: {constraints: [node.id==x]}}}\n"
                + entries(
                    DeployRequests.OBJECTS_MAX,
                    "{image: b, depends_on: [a], deploy: {endpoint_mode: dnsrr, replicas: 0}}"),
            "stack deploy -d --ordered --timeout 1ms --resolve-image never -c - app");

    assertEquals(1, large.code(), large::toString);
    assertEquals("a2:latest", task("app_a").at("/ContainerSpec/Image").asText(), large::toString);
    assertTrue(run("", "stack status -d app").out().startsWith("Deploy of stack app: superseded"));
  }

  @Test
  void stackTooLargeForTheManagersChangesNothingIfItsNetworkIsTooSmall() {
    // These services overfill a /24 network. Configs make up the size, as they are quick to check.
    int services = 300;
    String file =
        "services:\n"
            + entries(services, "{image: b, deploy: {replicas: 0}}")
            + "configs:\n"
            + entries(DeployRequests.OBJECTS_MAX - services, "{content: c}");

    Outcome large = run(file, "stack deploy -d --resolve-image never -c - app");

    assertEquals(1, large.code(), large::toString);
    assertTrue(large.err().contains("app_default"), large::toString);
    assertTrue(large.err().contains("nothing was changed"), large::toString);
    assertEquals("", ok("service ls -q"));
    assertFalse(ok("network ls").contains("app_default"));
  }

  /** Returns the entries of a section of a Compose file, which differ only in their names. */
  private static String entries(int count, String value) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(number -> "  b%d: %s\n".formatted(number, value))
        .collect(Collectors.joining());
  }

  @Test
  void historyAsJsonHasNoEnvironmentValues() throws IOException {
    deploy("one");

    String json = ok("stack history app --format json");

    assertEquals("postgres:15", Json.parse(json).at("/Services/0/Image").asText());
    assertFalse(json.contains("hunter2"));
  }

  @Test
  void rotationSurvivesARedeployAndARollback() throws IOException {
    deploy("one");
    String rotated = ok("second", "secret rotate -d app_key -");
    assertTrue(rotated.startsWith("Creating version 2 of secret app_key\nUpdating service app_db"));
    JsonNode db = task("app_db");

    deploy("two");
    Outcome rollback = run("", "stack rollback -d app 1");

    assertTrue(rollback.err().contains("secret app_key keeps its current value"), rollback::err);
    assertEquals(db, task("app_db"));
  }

  @Test
  void removingTheStackRemovesItsVersionsAndRevisions() {
    deploy("one");
    deploy("two");
    assertEquals("app_site@1\n", ok("config ls -f name=app_site@ --format {{.Name}}"));

    ok("stack rm app");

    assertEquals("", ok("config ls -f name=app_site@ -q"));
    assertTrue(run("", "stack history app").err().contains("has no revisions"));
  }

  @Test
  void invalidOperandsAreRejected() throws IOException {
    deploy("one");

    assertTrue(run("", "stack rollback app 0").err().contains("invalid revision \"0\""));
    assertEquals(
        400, client.post("/stacks/app/rollback", "{\"Revision\":1,\"Timeout\":-1}").status());
    assertTrue(run("", "stack rollback app 7").err().contains("no revision 7"));
    assertTrue(run("", "stack rollback app").err().contains("no earlier revision"));
    assertTrue(run("x", "secret rotate nope -").err().contains("secret nope not found"));
    assertTrue(run("", "secret rotate app_key -").err().contains("data is empty"));
  }
}
