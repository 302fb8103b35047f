package dev.swarm.host.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.exec.ExternalCommand.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ExternalCommandTest {
  private static final Map<String, String> ENVIRONMENT = Map.of("PATH", "/usr/bin:/bin", "A", "b");
  private static final Duration GENEROUS = Duration.ofMinutes(2);

  private static Result shell(String script, Duration timeout) throws IOException {
    return new ExternalCommand("sh", ENVIRONMENT, timeout).run(List.of("-c", script), "input");
  }

  @Test
  void theCommandGetsOnlyTheGivenInputAndEnvironment() throws IOException {
    assertEquals(
        new Result(3, "input b\n"),
        shell("cat; echo \" $A$HOME\"; echo discarded >&2; exit 3", GENEROUS));
  }

  @Test
  void aCommandThatHangsTimesOut() {
    IOException failure =
        assertThrows(IOException.class, () -> shell("exec sleep 600", Duration.ofSeconds(1)));
    assertEquals("sh did not finish within 1 s", failure.getMessage());
  }

  @Test
  void endlessOutputIsRejected() {
    IOException failure = assertThrows(IOException.class, () -> shell("exec yes", GENEROUS));
    assertEquals("sh wrote more than 65536 bytes", failure.getMessage());
  }

  @Test
  void runReturnsEvenIfABackgroundChildKeepsStdoutOpen() throws IOException {
    long pid = Long.parseLong(shell("sleep 600 & echo $!", GENEROUS).output().strip());
    assertTrue(ProcessHandle.of(pid).orElseThrow().destroy());
  }

  @Test
  void relativePathEntriesAreIgnored() {
    String path = ":.:" + "../".repeat(20) + "bin";
    ExternalCommand command = new ExternalCommand("sh", Map.of("PATH", path), GENEROUS);
    IOException failure = assertThrows(IOException.class, () -> command.run(List.of(), ""));
    assertEquals("sh was not found on the PATH", failure.getMessage());
  }
}
