package dev.swarm.cli.client.command.adopt;

import static dev.swarm.cli.FakeDaemon.error;
import static dev.swarm.cli.FakeDaemon.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.client.command.flag.CommandLineParser;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.terminal.Sleeper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdoptCommandTest {
  private static final String STATUS = "GET /swarm/adopt";
  private static final String ADOPT = "POST /swarm/adopt";
  private static final String CHECK = "POST /swarm/adopt/check";
  private static final String REVERT = "POST /swarm/adopt/revert";
  private static final String CHECK_REVERT = "POST /swarm/adopt/revert/check";
  private static final String FINISH = "POST /swarm/adopt/finish";

  private static final String SOURCE =
      "'From':'/d/swarm','SetAside':'/d/swarm.adopted','ClusterID':'c1','NodeID':'n1',"
          + "'Addr':'10.0.0.1:2377'";
  private static final String READY = "'Supported':true,'Ready':true";

  @TempDir Path folder;

  /** The responses to each operation. The last one repeats. */
  private final Map<String, Deque<String>> responses = new HashMap<>();

  private void on(String operation, String... replies) {
    responses.put(operation, new ArrayDeque<>(List.of(replies)));
  }

  private String respond(FakeDaemon.Request request) {
    Deque<String> replies = responses.get(request.method() + " " + request.path());
    if (replies == null) {
      return error(404, "unexpected " + request.path());
    }
    return replies.size() > 1 ? replies.removeFirst() : replies.getFirst();
  }

  private Outcome run(String line) throws IOException {
    return run(line, "");
  }

  private Outcome run(String line, String input) throws IOException {
    return new CommandRunner(folder, this::respond).withStdin(input).run(line.split(" "));
  }

  private static String preview(String fields) {
    return ok("{" + SOURCE + ",'Role':'manager','Hostname':'m1','Managers':[{}]," + fields + "}");
  }

  private static String status(String phase, int nodes, int reconnected, String fields) {
    return ok(
        "{%s,'Role':'manager','Phase':'%s','Nodes':%s%s}"
            .formatted(
                SOURCE,
                phase,
                array(
                    nodes,
                    i ->
                        "{'ID':'id%d','Hostname':'w%d','Reconnected':%b}"
                            .formatted(i, i, i <= reconnected)),
                fields.isEmpty() ? "" : "," + fields));
  }

  private static String array(int size, IntFunction<String> element) {
    return IntStream.rangeClosed(1, size)
        .mapToObj(element)
        .collect(Collectors.joining(",", "[", "]"));
  }

  private static void assertInOrder(String text, String... parts) {
    int at = 0;
    for (String part : parts) {
      at = text.indexOf(part, at);
      assertTrue(at >= 0, () -> "missing or misplaced: " + part + "\n" + text);
    }
  }

  private static List<String> posts(List<FakeDaemon.Request> requests) {
    return requests.stream()
        .filter(request -> request.method().equals("POST"))
        .map(request -> "POST " + request.path())
        .toList();
  }

  @Test
  void checkListsAffectedServicesFirstAndStepsLast() throws IOException {
    on(
        CHECK,
        preview(
            """
            'Supported':true,'Obstacles':['Docker runs'],
            'Imported':{'Nodes':3,'Services':1,'Tasks':5,'RunningTasks':4,'Networks':2,'Secrets':1},
            'Affected':[{'Service':'traefik','Message':'It is evicted.',
              'Steps':[{'Host':'m1','Text':'Pin it.','Commands':['docker node update m1']}]}],
            'Restarts':[{'Task':'web.1','Node':'m1','Reason':'stops'},
              {'Task':'db.1','Node':'m1','Reason':'stops'}],
            'Warnings':[{'Subject':'node w1','Message':'it is Down','Remedy':'Start it.'}],
            'Procedures':[{'Title':'Here','Summary':'Short.',
              'Steps':[{'Host':'','Text':'Adopt.','Commands':['swarm adopt']}]}]
            """));
    Outcome outcome = run("adopt --check");
    assertEquals(0, outcome.code(), outcome.err());
    assertEquals(
        """
        Docker swarm c1, read from /d/swarm
        This node, m1 (n1), is the only manager, at 10.0.0.1:2377.

        Affected by demoting the other managers:
          - traefik: It is evicted.
            1. On m1: Pin it.
                 docker node update m1

        Would be imported:
          3 nodes, 1 service, 5 tasks (4 running), 2 networks, 1 secret, 0 configs

        Tasks that would restart:
          - web.1, db.1 on m1: stops

        Warnings:
          - node w1: it is Down
            Start it.

        Global services, jobs and services with several replicas get new anonymous volumes when their tasks restart or move.
        After the adoption, a single replica keeps such volumes and waits for them, unless it has the label dev.swarm.keep-anonymous-volumes=false.

        Before 'swarm adopt' can run:
          - Docker runs

        Next steps: Here
          Short.
          1. Adopt.
               swarm adopt
        """,
        outcome.out());
  }

  @Test
  void checkOfALargeClusterIsShortAndEscapedAndItsJsonIsComplete() throws IOException {
    on(
        CHECK,
        preview(
            "'Supported':false,'Blockers':"
                + array(500, i -> "{'Subject':'secret \\u001b[2J\\ns" + i + "','Message':'no'}")
                + ",'Restarts':"
                + array(500, i -> "{'Task':'web." + i + "','Node':'m1','Reason':'stops'}")));
    Outcome text = run("adopt --check");
    assertEquals(2, text.code());
    assertInOrder(text.out(), "secret \\x1b[2J\\ns1: no", "and 480 more", "and 492 more on m1");
    assertTrue(text.out().lines().count() < 40, text.out());
    Outcome json = run("adopt --check --format json");
    assertEquals(2, json.code());
    assertEquals(500, Json.parse(json.out()).path("Blockers").size());
  }

  @Test
  void relativeDirectoryIsResolvedByTheClientAndRepeatedInAWorkersSteps() throws IOException {
    on(CHECK, ok("{'Role':'worker','From':'/d/it\\u0027s'," + READY + "}"));
    Outcome outcome = run("adopt --check --from old/swarm");
    assertInOrder(outcome.out(), "is a worker", "swarm adopt --yes --from '/d/it'\\''s'\n");
    assertEquals(
        Path.of("old/swarm").toAbsolutePath().toString(),
        Json.parse(outcome.requests().getFirst().body()).path("From").asText());
  }

  @Test
  void workerWithAnonymousDataGetsNoStepsUntilTheLossIsAccepted() throws IOException {
    String loss = "service db: stopping Docker Engine on this node would delete the data";
    on(STATUS, ok("{'Phase':'none'}"));
    on(
        CHECK,
        ok(
            "{'Role':'worker','Supported':true,'DockerRunning':true,'Obstacles':['%s','running']}"
                .formatted(loss)));

    Outcome refused = run("adopt --check");
    assertEquals(2, refused.code());
    assertInOrder(refused.out(), loss, "resolve the problems above");
    assertFalse(refused.out().contains("drain"), refused.out());
    assertInOrder(run("adopt --restart-docker --yes").err(), loss, "Nothing was changed");

    Outcome accepted = run("adopt --check --leave-volumes");
    assertEquals(0, accepted.code());
    assertInOrder(accepted.out(), "node drain", "swarm adopt --restart-docker --leave-volumes");
    assertFalse(accepted.out().contains("systemctl"), accepted.out());
  }

  @Test
  void restartIsRefusedIfAnObstacleWouldRemainAfterTheStop() throws IOException {
    on(STATUS, ok("{'Phase':'none'}"));
    on(
        CHECK,
        preview("'Supported':true,'DockerRunning':true,'Obstacles':['running','no address']"));
    assertInOrder(run("adopt --restart-docker --yes").err(), "no address", "Nothing was changed");
  }

  @Test
  void unlockKeyIsReadOnceWhenTheDaemonRequiresItAndIsNotPrinted() throws IOException {
    on(STATUS, ok("{'Phase':'none'}"));
    on(CHECK, error(401, "locked"), preview(READY));
    on(ADOPT, status("adopted", 0, 0, ""));
    Outcome outcome = run("adopt --yes --grace 1s", "\nSWMKEY-1-x\n");
    assertEquals(
        """
        POST /swarm/adopt/check {}
        POST /swarm/adopt/check {"UnlockKey":"SWMKEY-1-x"}
        POST /swarm/adopt {"Grace":1000000000,"UnlockKey":"SWMKEY-1-x"}\
        """,
        outcome.changes());
    assertFalse((outcome.out() + outcome.err()).contains("SWMKEY"));
  }

  @Test
  void missingOrWrongUnlockKeyFailsWithoutAdopting() throws IOException {
    on(STATUS, ok("{'Phase':'none'}"));
    on(CHECK, error(401, "wrong key; see docker swarm unlock-key"));
    Outcome missing = run("adopt --yes");
    assertEquals(1, missing.code());
    assertInOrder(missing.err(), "unlock key is required", "--key-file");
    Path key = Files.writeString(folder.resolve("key"), "wrong\n");
    Outcome wrong = run("adopt --yes --key-file " + key);
    assertEquals(1, wrong.code());
    assertEquals(CHECK + " {\"UnlockKey\":\"wrong\"}", wrong.changes());
    assertInOrder(wrong.err(), "see docker swarm unlock-key");
  }

  @ParameterizedTest
  @CsvSource({
    "adopt, none",
    "adopt --grace 0, waiting",
    "adopt --revert, adopted",
    "adopt --finish, adopted"
  })
  void withoutTerminalAndYesNothingChanges(String line, String phase) throws IOException {
    on(STATUS, status(phase, 1, 0, ""));
    on(CHECK, preview(READY));
    on(CHECK_REVERT, ok("{'Allowed':true}"));
    Outcome outcome = run(line, "y\n");
    assertEquals(1, outcome.code());
    assertInOrder(outcome.err(), "not a terminal", "--yes");
    assertTrue(posts(outcome.requests()).stream().allMatch(post -> post.endsWith("/check")));
  }

  @Test
  void onATerminalOnlyYesConfirms() throws IOException {
    on(STATUS, status("adopted", 0, 0, ""));
    on(FINISH, status("finished", 0, 0, ""));
    try (FakeDaemon daemon = new FakeDaemon(folder, this::respond)) {
      assertThrows(IOException.class, () -> finishOnTerminal(daemon, "\n"));
      assertEquals(List.of(), posts(daemon.requests()));
      assertEquals(0, finishOnTerminal(daemon, "y\n"));
      assertEquals(List.of(FINISH), posts(daemon.requests()));
    }
  }

  private static int finishOnTerminal(FakeDaemon daemon, String answer) throws IOException {
    Command command = AdoptCommand.command(() -> true);
    PrintStream out =
        new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
    var environment =
        new CommandContext.ClientEnvironment(
            out,
            out,
            new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)),
            Map.of(),
            InstantSource.system(),
            Sleeper.real(),
            true);
    try (ApiClient api = new ApiClient(Endpoint.parse(daemon.host()))) {
      return command
          .action()
          .run(
              new CommandContext(api, environment),
              CommandLineParser.parse(command.flags(), false, List.of("--finish")).flags(),
              List.of());
    }
  }

  @Test
  void adoptionThatIsNotReadyFailsWithTheReason() throws IOException {
    on(STATUS, ok("{'Phase':'none'}"));
    for (String reason :
        List.of(
            "'Supported':true,'Obstacles':['the reason']",
            "'Supported':true,'Refusal':'the reason'",
            "'Supported':false,'Blockers':[{'Message':'the reason'}]")) {
      on(CHECK, preview(reason));
      Outcome outcome = run("adopt --yes");
      assertEquals(1, outcome.code());
      assertInOrder(outcome.err(), "the reason", "Nothing was changed.");
      assertEquals(List.of(CHECK), posts(outcome.requests()));
    }
  }

  @Test
  void adoptShowsEachNodeOnceAndReturnsWhenOnlyTheEngineIsAwaited() throws IOException {
    String held = "'AwaitsEngine':true,'HoldEndsAt':'2026-03-01T12:05:00Z'";
    on(
        STATUS,
        ok("{'Phase':'interrupted'}"),
        status("waiting", 2, 1, held),
        error(503, "restarting"),
        status("waiting", 2, 1, held),
        status("waiting", 2, 2, held));
    on(CHECK, preview(READY));
    on(ADOPT, status("waiting", 2, 0, held));
    Outcome outcome = run("adopt --yes");
    assertEquals(0, outcome.code(), outcome.err());
    assertInOrder(
        outcome.out(),
        "Swarm adopted: this node (n1) is now its manager at 10.0.0.1:2377.",
        "paused while 2 nodes reconnect, at most until 2026-03-01T12:05:00Z.\n"
            + "w1 reconnected (1/2)\nw2 reconnected (2/2)\nOrchestration resumes when Docker",
        "Next steps:",
        "systemctl start docker",
        "swarm node promote",
        "swarm adopt --finish");
  }

  @Test
  void rerunOnlyWaitsAndSummarizesManyNodes() throws IOException {
    on(
        STATUS,
        status("waiting", 200, 0, ""),
        status("waiting", 200, 100, ""),
        status("waiting", 200, 101, ""),
        status("adopted", 200, 180, ""));
    Outcome outcome = run("adopt");
    assertEquals(0, outcome.code(), outcome.err());
    assertEquals("", outcome.changes());
    assertInOrder(
        outcome.out(),
        "100 of 200 nodes reconnected\n180 of 200 nodes reconnected\nOrchestration has resumed.",
        "w181, ",
        "and 10 more");
  }

  @Test
  void rerunUnlocksARestartedManager() throws IOException {
    on(STATUS, status("waiting", 0, 0, "'LocalNodeState':'locked'"), status("adopted", 0, 0, ""));
    on("POST /swarm/unlock", ok(""));
    Outcome outcome = run("adopt --from /d/../d/swarm", "SWMKEY-1-x\n");
    assertEquals(0, outcome.code(), outcome.err());
    assertEquals("POST /swarm/unlock {\"UnlockKey\":\"SWMKEY-1-x\"}", outcome.changes());
  }

  @Test
  void lostConnectionDuringTheAdoptionSaysHowToContinue() throws IOException {
    on(STATUS, ok("{'Phase':'none'}"));
    on(CHECK, preview(READY));
    on(ADOPT, "");
    Outcome outcome = run("adopt --yes");
    assertEquals(1, outcome.code());
    assertInOrder(outcome.err(), "repeat this command", "swarm adopt --status");
  }

  @Test
  void detachDoesNotPoll() throws IOException {
    on(STATUS, status("waiting", 2, 0, ""));
    Outcome outcome = run("adopt --detach");
    assertEquals(1, outcome.requests().size());
    assertInOrder(outcome.out(), "swarm adopt --status", "Next steps:");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "adopt | waiting | 'LocalNodeState':'error' | has failed",
        "adopt --yes | reverting | 'Advice':'revert again' | revert again",
        "adopt --from /other | adopted | `` | has already adopted /d/swarm",
        "adopt --finish --yes | waiting | 'Advice':'wait first' | wait first",
        "adopt --finish --yes | none | `` | has not been adopted"
      })
  void commandInTheWrongPhaseFailsWithAdvice(String line, String phase, String fields, String error)
      throws IOException {
    on(STATUS, status(phase, 1, 0, fields));
    Outcome outcome = run(line);
    assertEquals(1, outcome.code());
    assertInOrder(outcome.err(), error);
    assertEquals("", outcome.changes());
  }

  @Test
  void revertListsTheLossesAndThenTheNextSteps() throws IOException {
    on(
        CHECK_REVERT,
        ok(
            "{'Allowed':true,'From':'/d/swarm','NextSteps':['Restart Docker.'],"
                + "'Changes':[{'Kind':'service','Name':'web','Effect':'is removed'}]}"));
    on(REVERT, ok("{'Phase':'none'}"));
    Outcome outcome = run("adopt --revert --yes");
    assertEquals(List.of(CHECK_REVERT, REVERT), posts(outcome.requests()));
    assertInOrder(
        outcome.out(), "service web: is removed", "Adoption reverted:", "Restart Docker.");
  }

  @ParameterizedTest
  @CsvSource({"adopt --revert --yes, 1", "adopt --revert --check, 2"})
  void refusedRevertChangesNothing(String line, int code) throws IOException {
    on(CHECK_REVERT, ok("{'Allowed':false,'Refusals':['other managers']}"));
    Outcome outcome = run(line);
    assertEquals(code, outcome.code());
    assertInOrder(outcome.out() + outcome.err(), "other managers");
    assertEquals(List.of(CHECK_REVERT), posts(outcome.requests()));
  }

  @ParameterizedTest
  @CsvSource({
    "1, adopt --revert --finish",
    "1, adopt --check --finish",
    "1, adopt --check --yes",
    "1, adopt --revert --from /d",
    "1, adopt --status --revert",
    "1, adopt --format json",
    "1, adopt --key-file /nonexistent",
    "125, adopt --grace 25h",
    "125, adopt --grace soon",
    "1, adopt --from="
  })
  void invalidCommandLineSendsNoRequest(int code, String line) throws IOException {
    Outcome outcome = run(line);
    assertEquals(code, outcome.code(), outcome.err());
    assertEquals(List.of(), outcome.requests());
  }

  @ParameterizedTest
  @CsvSource({"init, 1", "join 10.0.0.1:2377, 0"})
  void initAndJoinPrintTheWarningAboutADockerSwarm(String line, int code) throws IOException {
    on("GET /info", ok("{'Warnings':['unrelated','run swarm adopt --check']}"));
    on("POST /swarm/init", error(500, "address in use"));
    on("POST /swarm/join", ok(""));
    Outcome outcome = run(line);
    assertEquals(code, outcome.code(), outcome.err());
    assertTrue(outcome.err().startsWith("run swarm adopt --check\n"), outcome.err());
  }

  @Test
  void unlockWorksWhileTheEngineIsStopped() throws IOException {
    on("GET /info", error(503, "cannot reach the engine"));
    on("POST /swarm/unlock", ok(""));
    Outcome outcome = run("unlock", "SWMKEY-1-x\n");
    assertEquals(0, outcome.code(), outcome.err());
    assertEquals("POST /swarm/unlock {\"UnlockKey\":\"SWMKEY-1-x\"}", outcome.changes());
  }

  @Test
  void checkOfARunningManagerPrintsTheOneCommandUnlessStepsAreRequested() throws IOException {
    on(CHECK, preview("'Supported':true,'DockerRunning':true,'Procedures':[{'Title':'Here'}]"));
    String summary = run("adopt --check").out();
    assertInOrder(summary, "swarm adopt --cluster\n", "--steps");
    assertFalse(summary.contains("Here"));
    assertInOrder(run("adopt --check --steps").out(), "Next steps: Here");
  }

  @ParameterizedTest
  @CsvSource({
    "adopt --workers, --cluster",
    "adopt --steps, --check",
    "adopt --cluster --from /d, --from",
    "adopt --cluster --revert --workers, --workers",
    "adopt --cluster --finish --revert, --revert",
    "adopt --cluster --spare ssh://-oProxyCommand=x, --spare",
    "adopt --cluster --ssh-user=-x, --ssh-user"
  })
  void invalidClusterFlagsAreRejectedBeforeAnyRequest(String line, String named)
      throws IOException {
    Outcome outcome = run(line);
    assertInOrder(outcome.err(), named);
    assertEquals(List.of(), outcome.requests());
  }
}
