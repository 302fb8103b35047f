package dev.swarm.cli.daemon.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.ServerCommandHelpCatalog;
import dev.swarm.cli.config.ServerCommand;
import dev.swarm.cli.terminal.HelpPageFormatter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerCommandRunnerTest {
  @Test
  void daemonHelpUsesTheClientHelpFormat() {
    String page = ServerCommandRunner.helpPage(ServerCommand.DAEMON, new HelpPageFormatter(80));
    assertTrue(page.startsWith("Usage:  swarm daemon [OPTIONS]\n\nRun a node of a swarm"), page);
    assertTrue(
        page.contains("      --data-dir DIR  ") && page.contains("(default /var/lib/swarm)"), page);
    assertTrue(page.contains("  -H, --host URL  "), page);
    assertTrue(page.contains("      --tlsverify  "), page);
    assertFalse(page.contains("${"), page);
    page.lines().forEach(line -> assertTrue(line.length() <= 80, line));
  }

  @ParameterizedTest
  @CsvSource({
    "bogus, 1, 'swarm: ''swarm daemon'' accepts no arguments: \"bogus\"'",
    "--bogus=1, 125, swarm: unknown flag: --bogus",
    "@no, 1, 'swarm: cannot read arguments from @no: the file is missing or not readable'",
    "@., 125, 'swarm: cannot read arguments from @.: it is a directory'",
    "-x, 125, swarm: unknown flag: -x",
    "--data-dir, 125, swarm: --data-dir needs a value",
    "--log-level=loud, 125, 'swarm: --log-level must be debug, info, warn or error, not loud'"
  })
  void usageErrorsUseTheClientWordingAndExitCodes(String word, int code, String message) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    assertEquals(
        code, StandardError.capture(err, () -> DaemonCommand.run(new String[] {word}, Map.of())));
    assertTrue(err.toString(StandardCharsets.UTF_8).startsWith(message + "\n"), err::toString);
  }

  @Test
  void argumentStartingWithAtSignIsReadAsAnArgumentFile(@TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("arguments"), "--validate\n--hostname node1\n");

    assertEquals(0, DaemonCommand.run(new String[] {"@" + file}, Map.of()));
  }

  @Test
  void cliClientKnowsEveryFlagOfDaemonDashboardAndDemo() {
    for (ServerCommand command : ServerCommand.values()) {
      assertEquals(
          command.flags(), ServerCommandHelpCatalog.find(command.path()).orElseThrow().flags());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"-V", "--version", "--version word", "-hV", "--bogus -h", "--port --help"})
  void helpAndVersionDoNotRunTheCommand(String line) {
    assertEquals(0, ServerCommandRunner.run(ServerCommand.DEMO, line.split(" "), _ -> 7));
  }

  @Test
  void unexpectedExceptionIsPrintedAndExitsWith1() {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    ServerCommandRunner.Action broken =
        _ -> {
          throw new IllegalStateException("a bug");
        };
    assertEquals(
        1,
        StandardError.capture(
            err, () -> ServerCommandRunner.run(ServerCommand.DEMO, new String[0], broken)));
    assertTrue(err.toString(StandardCharsets.UTF_8).contains("a bug"));
  }

  @Test
  void demoHelpShowsUsageAndFlags() {
    String page = ServerCommandRunner.helpPage(ServerCommand.DEMO, new HelpPageFormatter(80));
    assertTrue(page.startsWith("Usage:  swarm demo [OPTIONS]\n\nStart a swarm"), page);
    assertTrue(page.contains("      --keep "), page);
  }
}
