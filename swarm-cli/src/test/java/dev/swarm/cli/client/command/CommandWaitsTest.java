package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that waits outlast an election, say what they wait for, and end if the object is gone. */
@Timeout(60)
class CommandWaitsTest {
  private static final String NO_LEADER = FakeDaemon.error(503, "no leader");

  @TempDir Path folder = Path.of("");

  /** The responses to GET and POST requests by path; the last one repeats. */
  private final Map<String, Deque<String>> answers = new HashMap<>();

  private void answer(String path, int times, String response) {
    answers
        .computeIfAbsent(path, _ -> new ArrayDeque<>())
        .addAll(Collections.nCopies(times, response));
  }

  private Outcome run(String line) throws IOException {
    return new CommandRunner(
            folder,
            request -> {
              Deque<String> left = answers.get(request.path().replaceAll("\\?.*", ""));
              if (left == null) {
                return FakeDaemon.ok("[]");
              }
              return left.size() > 1 ? left.removeFirst() : left.getFirst();
            })
        .run(line.split(" "));
  }

  @Test
  void rootRotationOutlastsAnElectionAndNamesADownNode() throws IOException {
    answer(
        "/swarm",
        1,
        FakeDaemon.ok("{'Spec':{},'TLSInfo':{'TrustRoot':'PEM','CertIssuerPublicKey':'a2V5'}}"));
    answer("/nodes", 1, NO_LEADER);
    answer(
        "/nodes",
        50,
        FakeDaemon.ok("[{'Description':{'Hostname':'a'},'Status':{'State':'down'}}]"));
    answer(
        "/nodes",
        1,
        FakeDaemon.ok(
            "[{'Description':{'TLSInfo':{'TrustRoot':'PEM','CertIssuerPublicKey':'a2V5'}}}]"));

    Outcome outcome = run("ca --rotate");

    assertEquals(0, outcome.code(), outcome.err());
    assertEquals(
        """
        rotated TLS certificates: 0/1 nodes
        rotated CA certificates: 0/1 nodes
        waiting for the rotation: node a is down: start or remove it
        rotated TLS certificates: 1/1 nodes
        rotated CA certificates: 1/1 nodes
        waiting for the rotation: done
        PEM
        """,
        outcome.out());
  }

  @Test
  void stackRmOutlastsAnElectionAndIgnoresALaterDeploy() throws IOException {
    String task = "[{'ID':'t1','ServiceID':'%s','NodeID':'n1','Status':{'State':'running'}}]";
    answer("/services", 1, FakeDaemon.ok("[{'ID':'s1','Spec':{'Name':'app_web'}}]"));
    answer("/tasks", 1, NO_LEADER);
    answer("/tasks", 50, FakeDaemon.ok(task.formatted("s1")));
    answer("/tasks", 1, FakeDaemon.ok(task.formatted("s2")));

    Outcome outcome = run("stack rm --detach=false app");

    assertEquals(0, outcome.code(), outcome.err());
    assertTrue(
        outcome.out().contains("waiting for tasks to stop: task t1 is still running on node n1"),
        outcome.out());
  }

  @Test
  void restartEndsIfTheServiceIsRemoved() throws IOException {
    answer(
        "/services/web/restart",
        1,
        FakeDaemon.ok("{'Moves':[{'ServiceID':'s1'}],'StartedAtMillis':1798349521000}"));
    answer("/services/s1/moves", 1, FakeDaemon.ok("{'Remaining':1}"));
    answer("/services/s1/moves", 1, FakeDaemon.error(404, "service s1 not found"));

    Outcome outcome = run("service restart web");

    assertEquals(0, outcome.code(), outcome.err());
    assertEquals(
        "GET /services/s1/moves?since=1798349521000", outcome.requests().getLast().toString());
  }
}
