package dev.swarm.cli.client.command.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the flags of {@code swarm update} that Docker does not have. */
class SwarmUpdateCommandTest {
  private static final String SWARM = "{\"ID\":\"c\",\"Version\":{\"Index\":7},\"Spec\":{}}";
  private static final String INFO = "{\"Swarm\":{\"NodeAddr\":\"10.0.0.7\"}}";

  @TempDir Path folder;

  private Outcome run(String line) throws IOException {
    return new CommandRunner(
            folder,
            request ->
                FakeDaemon.ok(
                    request.method().equals("POST")
                        ? ""
                        : request.path().contains("/info") ? INFO : SWARM))
        .run(line.split(" "));
  }

  @ParameterizedTest
  @CsvSource({"4, 4", "newest, 0"})
  void featureLevelIsSentAsAQueryParameter(String given, String sent) throws IOException {
    Outcome outcome = run("update --feature-level " + given);
    assertEquals(0, outcome.code(), outcome.err());
    assertTrue(
        outcome.changes().contains("/swarm/update?version=7&featureLevel=" + sent),
        outcome.changes());
  }

  @Test
  void settingThatDockersManagersWouldIgnoreIsNotSent() throws IOException {
    Outcome outcome = run("update --reschedule-after never");
    assertEquals("", outcome.changes());
    assertTrue(outcome.err().contains("requires managers that run Swarm"), outcome.err());
  }

  @Test
  void advertiseAddrChangesThisNodesAddress() throws IOException {
    Outcome outcome = run("update --advertise-addr 10.0.0.7 --listen-addr 10.0.0.7");
    assertEquals("This node's address is now 10.0.0.7.\n", outcome.out(), outcome.err());
    assertTrue(outcome.changes().contains("/swarm/address"), outcome.changes());
    assertTrue(outcome.changes().contains("10.0.0.7:2377"), outcome.changes());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "update --listen-addr 10.0.0.7 | requires --advertise-addr",
        "update --advertise-addr 10.0.0.7 --autolock | run them as separate commands",
        "update --feature-level 0 | newest",
        "update --feature-level high | a whole number",
      })
  void invalidFlagsFailWithoutSendingAnUpdate(String line, String words) throws IOException {
    Outcome outcome = run(line);
    assertNotEquals(0, outcome.code());
    assertTrue(outcome.err().contains(words), outcome.err());
    assertEquals("", outcome.changes());
  }
}
