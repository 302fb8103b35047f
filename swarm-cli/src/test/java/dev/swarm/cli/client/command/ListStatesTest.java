package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a list command treats each response to its request for the states. */
final class ListStatesTest {
  @TempDir Path folder;

  private Outcome list(String statesResponse) throws IOException {
    String services = FakeDaemon.ok("[{'ID':'s1','Spec':{'Name':'web'}}]");
    Outcome outcome =
        new CommandRunner(
                folder,
                request ->
                    request.path().equals("/swarm/states?kind=services")
                        ? statesResponse
                        : services)
            .run("service", "ls");
    assertEquals(0, outcome.code(), outcome.err());
    assertTrue(outcome.out().contains("web"), outcome.out());
    return outcome;
  }

  @Test
  void listShowsTheStates() throws IOException {
    Outcome outcome = list(FakeDaemon.ok("{'Services':[{'ID':'s1','State':'degraded'}]}"));

    assertTrue(outcome.out().contains("degraded"), outcome.out());
    assertEquals("", outcome.err());
  }

  @ParameterizedTest
  @CsvSource({
    "404, page not found",
    "501, the leader runs an older version",
    "403, unknown gRPC method dev.swarm.v1.States/GetStates",
    "403, this request requires the admin role",
  })
  void daemonThatOffersNoStatesCausesNoWarning(int status, String message) throws IOException {
    Outcome outcome = list(FakeDaemon.error(status, message));

    assertFalse(outcome.out().contains("STATE"), outcome.out());
    assertEquals("", outcome.err());
  }

  @ParameterizedTest
  @CsvSource({"500, internal error", "503, the swarm has no leader"})
  void failureIsReportedBesideTheList(int status, String message) throws IOException {
    Outcome outcome = list(FakeDaemon.error(status, message));

    assertEquals("WARNING: the list lacks the states: " + message + "\n", outcome.err());
  }

  @Test
  void lostConnectionIsReportedBesideTheList() throws IOException {
    Outcome outcome = list("");

    assertTrue(outcome.err().startsWith("WARNING: the list lacks the states: "), outcome.err());
  }
}
