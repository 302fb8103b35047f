package dev.swarm.cli.client.command.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands for rebalancing, restarts and system services against a fake daemon. */
class TaskMoveCommandsTest {
  private static final String MOVE =
      "{'ServiceID':'s1','TaskID':'t1','Name':'web.2','From':'a','To':'b'}";
  private static final String SKIPPED = "'Skipped':[{'Service':'db','Reason':'it has a volume'}]";
  private static final String PLAN = "{'Moves':[" + MOVE + "]," + SKIPPED + ",'StartedAtMillis':7}";
  private static final String NO_MOVES = "{'Moves':[]," + SKIPPED + ",'StartedAtMillis':9}";
  private static final String BUSY = "{'Remaining':1,'Active':[{'Name':'web.2','Status':'busy'}]}";
  private static final String DONE = "{'Remaining':0}";
  private static final String NO_LEADER = "no leader";

  @TempDir Path folder = Path.of("");

  /** The responses by path; the last one repeats. */
  private final Map<String, Deque<String>> answers = new HashMap<>();

  private void answer(String path, String... bodies) {
    answers.put(path, new ArrayDeque<>(List.of(bodies)));
  }

  private Outcome run(String line) throws IOException {
    return new CommandRunner(
            folder,
            request -> {
              Deque<String> bodies =
                  answers.getOrDefault(
                      request.path().replaceAll("\\?.*", ""), new ArrayDeque<>(List.of("[]")));
              String body = bodies.size() > 1 ? bodies.removeFirst() : bodies.getFirst();
              return body.equals(NO_LEADER) ? FakeDaemon.error(503, body) : FakeDaemon.ok(body);
            })
        .run(line.split(" "));
  }

  @Test
  void rebalanceWaitsThroughAnElectionAndPlansAgain() throws IOException {
    answer("/swarm/rebalance", PLAN, NO_MOVES);
    answer("/services/s1/moves", BUSY, NO_LEADER, BUSY, DONE);
    Outcome outcome = run("rebalance");
    assertEquals(
        """
        TASK      FROM      TO
        web.2     a         b
        web.2: busy
        Skipped db: it has a volume
        Moved 1 task.
        """,
        outcome.out());
    assertEquals(0, outcome.code(), outcome.err());
    assertEquals(2, outcome.changes().lines().count());
  }

  @Test
  void dryRunSendsOneRequestAndPrintsJson() throws IOException {
    answer("/swarm/rebalance", PLAN);
    Outcome outcome = run("rebalance --dry-run --format json web");
    assertEquals(
        List.of("POST /swarm/rebalance {\"DryRun\":true,\"Services\":[\"web\"]}"),
        outcome.requests().stream().map(Object::toString).toList());
    assertEquals(
        ("{'Moves':[" + MOVE + "]," + SKIPPED + ",'Problems':[]}\n").replace('\'', '"'),
        outcome.out());
  }

  @Test
  void restartIgnoresFailuresOfReplicasThatItDidNotRestart() throws IOException {
    answer("/services/web/restart", PLAN);
    answer("/services/s1/moves", "{'Remaining':0,'Failures':['web.21 failed on c: exit 1']}");
    Outcome outcome = run("service restart --node a web");
    assertEquals(0, outcome.code(), outcome.err());
  }

  @Test
  void systemServiceIsNotSentToALeaderThatWouldIgnoreTheLabel() throws IOException {
    answer("/swarm", "{}");
    Outcome outcome = run("service create --system --no-resolve-image -d busybox");
    assertEquals("", outcome.changes());
    assertEquals(
        "cannot set the service label dev.swarm.system: that requires managers that run Swarm"
            + " 0.4.0 or later; adopt or upgrade the swarm\n",
        outcome.err());
  }

  @Test
  void scheduleIsNotSentToALeaderThatWouldRunTheJobAtOnce() throws IOException {
    answer("/swarm", "{}");
    Outcome outcome =
        run("service create --mode replicated-job --schedule @daily --no-resolve-image -d busybox");
    assertEquals("", outcome.changes());
    assertTrue(outcome.err().startsWith("cannot set --schedule: that requires"), outcome.err());
  }

  @Test
  void restartFailsIfAReplacementFailed() throws IOException {
    answer("/services/web/restart", PLAN);
    answer("/services/s1/moves", "{'Remaining':0,'Failures':['web.2 failed on a: exit 1']}");
    answer("/tasks", "[{'ID':'t1'}]");
    Outcome outcome = run("service restart --node a web");
    assertEquals("POST /services/web/restart?node=a", outcome.changes());
    assertEquals(
        "web.2 failed on a: exit 1\nweb.2 was not replaced and still runs on a\n", outcome.err());
    assertEquals(1, outcome.code());
  }

  @Test
  void systemFlagImpliesGlobalModeAndForceAllowsRemoval() throws IOException {
    answer("/swarm", "{'FeatureLevel':11}");
    answer("/services/create", "{'ID':'s1'}");
    String created = run("service create -d --no-resolve-image --system app").changes();
    assertTrue(created.contains("\"dev.swarm.system\":\"true\""), created);
    assertTrue(created.contains("\"Mode\":{\"Global\":{}}"), created);
    assertEquals("DELETE /services/logs?force=1", run("service rm -f logs").changes());
  }

  @Test
  void rebalanceAfterFlagIsValidatedAndStoredAsALabel() throws IOException {
    answer("/swarm", "{'FeatureLevel':11}");
    answer("/services/create", "{'ID':'s1'}");
    String create = "service create -d --no-resolve-image --rebalance-after %s app";
    assertTrue(
        run(create.formatted("5m")).changes().contains("\"dev.swarm.rebalance-after\":\"5m\""));
    assertEquals(125, run(create.formatted("soon")).code());
  }

  @Test
  void stackRmRemovesNothingIfAnyStackHasASystemService() throws IOException {
    answer(
        "/services",
        "[{'ID':'s1','Spec':{'Name':'app_web'}}]",
        "[{'ID':'s2','Spec':{'Name':'ops_logs','Mode':{'Global':{}},"
            + "'Labels':{'dev.swarm.system':'true'}}}]");
    Outcome outcome = run("stack rm app ops");
    assertEquals(1, outcome.code());
    assertEquals("", outcome.changes());
    assertTrue(outcome.err().contains("ops_logs is a system service"), outcome.err());
  }
}
