package dev.swarm.cli.client.command.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.FakeSleeper;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.report.health.ProblemKind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OverlayPathCheckTest {
  private static final String CONFIRMED =
      "{'Name':'a','Paths':'confirmed'},{'Name':'b','Paths':'confirmed'}";
  private static final String UNCONFIRMED =
      "{'Name':'a','Paths':'confirmed'},{'Name':'b','Paths':'unconfirmed'}";
  private static final String CHECKING = "Checking overlay traffic between the nodes …\n";

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  @TempDir Path folder;

  /** The manager gives each list of nodes in turn, and then repeats the last. */
  private String check(String problems, String... nodes) throws IOException {
    AtomicInteger polls = new AtomicInteger();
    PrintStream terminal = new PrintStream(output, true, StandardCharsets.UTF_8);
    try (FakeDaemon daemon =
            new FakeDaemon(
                folder,
                request ->
                    FakeDaemon.ok(
                        request.path().endsWith("/swarm/health")
                            ? "{'ProblemDetails':[" + problems + "]}"
                            : "{'Nodes':["
                                + nodes[Math.min(polls.getAndIncrement(), nodes.length - 1)]
                                + "]}"));
        ApiClient api = new ApiClient(Endpoint.parse(daemon.host()))) {
      OverlayPathCheck.run(
          new CommandContext(
              api,
              new CommandContext.ClientEnvironment(
                  terminal,
                  terminal,
                  InputStream.nullInputStream(),
                  Map.of(),
                  InstantSource.fixed(Instant.EPOCH),
                  new FakeSleeper(),
                  false)));
    }
    return output.toString(StandardCharsets.UTF_8);
  }

  @Test
  void waitsUntilEveryNodeHasConfirmedItsPaths() throws IOException {
    assertEquals(CHECKING, check("", UNCONFIRMED, UNCONFIRMED, UNCONFIRMED, CONFIRMED));
  }

  @Test
  void singleNodeNeedsNoCheck() throws IOException {
    assertEquals("", check("", "{'Name':'a','Paths':'unconfirmed'}"));
  }

  @Test
  void failureGivesOnlyThePathProblemsAndTheirRemedies() {
    String problems =
        "{'Kind':'ClockSkew','Summary':'skew','Remedy':'sync'},{'Kind':'%s','Summary':'blocked','Remedy':'open the port'}"
            .formatted(ProblemKind.OVERLAY_PATH_FAILED.id());
    assertEquals(
        "blocked: open the port",
        assertThrows(IOException.class, () -> check(problems, UNCONFIRMED)).getMessage());
  }

  @Test
  void isolatedNodeFailsTheCheckEvenIfTheOtherPathsWork() {
    String problem =
        "{'Kind':'%s','Summary':'no ESP','Remedy':'fix it'}"
            .formatted(ProblemKind.NODE_ISOLATED.id());
    assertEquals(
        "no ESP: fix it",
        assertThrows(IOException.class, () -> check(problem, CONFIRMED)).getMessage());
  }

  @Test
  void clearTextOfAnUpgradedSwarmIsNamedInAWarning() throws IOException {
    String problem =
        "{'Kind':'%s','Summary':'clear','Remedy':'decide'}"
            .formatted(ProblemKind.OVERLAY_UNENCRYPTED.id());
    assertEquals(CHECKING + "WARNING: clear: decide\n", check(problem, CONFIRMED));
  }

  @Test
  void nodeThatNeverConfirmsFailsTheCheckWithoutAHealthProblem() {
    IOException failure = assertThrows(IOException.class, () -> check("", UNCONFIRMED));
    assertTrue(Reason.of(failure).startsWith("b did not confirm within 60 s"), failure::toString);
  }

  @Test
  void nodesThatCannotBeCheckedAreNamedInAWarning() throws IOException {
    String printed =
        check("", CONFIRMED + ",{'Name':'c','Paths':'unchecked'},{'Name':'d','Paths':'unchecked'}");
    assertTrue(printed.contains("WARNING: overlay traffic was not checked on c, d."), printed);
  }
}
