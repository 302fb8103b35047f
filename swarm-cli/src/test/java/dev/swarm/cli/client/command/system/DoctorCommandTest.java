package dev.swarm.cli.client.command.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.connection.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the output and exit codes of {@code swarm doctor}, except findings that depend on the test
 * host.
 */
class DoctorCommandTest {
  @TempDir Path folder;

  private Outcome onWorker(int managerPort, String... words) throws IOException {
    String info =
        """
        {'Swarm':{'LocalNodeState':'active','RemoteManagers':[{'Addr':'127.0.0.1:%d'}]},
         'Warnings':['WARNING: open UDP port 4789']}
        """
            .formatted(managerPort);
    return new CommandRunner(
            folder, request -> FakeDaemon.ok(request.toString().contains("/info") ? info : "[]"))
        .run(words);
  }

  @Test
  void warningsAreListedAndExitCodeIsZero() throws IOException {
    try (ServerSocket manager = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Outcome outcome = onWorker(manager.getLocalPort(), "doctor", "--engine", "none");

      assertEquals(0, outcome.code(), outcome::toString);
      assertTrue(outcome.out().contains("ok       managers    connected to"), outcome::out);
      assertTrue(outcome.out().contains("warning  daemon      open UDP port 4789\n"), outcome::out);
    }
  }

  @Test
  void failedCheckExitsWithOneAndJsonReportIncludesRemedy() throws IOException {
    try (ServerSocket manager = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String engine = "unix://" + folder.resolve("absent.sock");
      Outcome outcome =
          onWorker(manager.getLocalPort(), "doctor", "--engine", engine, "--format", "json");

      JsonNode report = Json.parse(outcome.out());
      JsonNode first = report.path("Checks").path(0);
      assertEquals(1, outcome.code());
      assertEquals("failed", report.path("Status").asText());
      assertEquals(
          "engine failed", first.path("Name").asText() + " " + first.path("Status").asText());
      assertTrue(first.path("Remedy").asText().startsWith("start Docker Engine"), outcome::out);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--subnet, 10.0.0.0",
    "--data-path-port, 70000",
    "--engine, docker",
    "--manager, a:b"
  })
  void anInvalidValueIsRejectedBeforeAnyCheck(String flag, String value) throws IOException {
    Outcome outcome = onWorker(1, "doctor", flag, value);

    assertEquals(125, outcome.code(), outcome::toString);
    assertTrue(outcome.err().contains(flag), outcome::err);
    assertEquals(List.of(), outcome.requests());
  }
}
