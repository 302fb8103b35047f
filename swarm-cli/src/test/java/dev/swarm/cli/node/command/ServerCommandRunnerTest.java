package dev.swarm.cli.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.ServerCommandHelpCatalog;
import dev.swarm.cli.terminal.Flag;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class ServerCommandRunnerTest {
  @Test
  void daemonHelpUsesTheClientHelpFormat() {
    String page = ServerCommandRunner.helpPage(DaemonCommand.spec(Map.of()));
    assertTrue(page.startsWith("Usage:  swarm daemon [OPTIONS]\n\nRun a node of a swarm"), page);
    assertTrue(
        page.contains("      --data-dir DIR  ") && page.contains("(default /var/lib/swarm)"), page);
    assertTrue(page.contains("  -H, --host URL  "), page);
    assertTrue(page.contains("      --tlsverify  "), page);
    assertFalse(page.contains("${"), page);
    // Lines are not wrapped; that is left to the terminal.
    page.lines().skip(6).forEach(line -> assertTrue(line.isEmpty() || line.matches(" +-.*"), line));
  }

  @ParameterizedTest
  @CsvSource({
    "bogus, 1, 'swarm: ''swarm daemon'' accepts no arguments: \"bogus\"'",
    "--bogus=1, 125, swarm: unknown flag: --bogus",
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
    assertEquals(flags(DaemonCommand.spec(Map.of())), known("daemon"));
    assertEquals(flags(new DashboardCommand()), known("dashboard"));
    assertEquals(flags(new DemoCommand()), known("demo"));
  }

  private static Set<String> flags(Object command) {
    Set<String> flags = new TreeSet<>();
    for (OptionSpec option : new CommandLine(command).getCommandSpec().options()) {
      if (!option.usageHelp() && !option.versionHelp()) {
        flags.add(
            String.join(" ", new TreeSet<>(List.of(option.names())))
                + (option.arity().max() == 0 ? "" : " " + option.paramLabel())
                + " "
                + String.join(" ", option.description()).replace("(default: ", "(default "));
      }
    }
    return flags;
  }

  private static Set<String> known(String command) {
    Set<String> flags = new TreeSet<>();
    for (Flag flag : ServerCommandHelpCatalog.find(command).orElseThrow().flags()) {
      String letter = flag.letter() == '\0' ? "" : " -" + flag.letter();
      Set<String> names = new TreeSet<>(List.of(("--" + flag.name() + letter).split(" ")));
      flags.add(
          String.join(" ", names)
              + (flag.label().isEmpty() ? "" : " " + flag.label())
              + " "
              + flag.help());
    }
    return flags;
  }

  @Test
  void demoHelpShowsUsageAndFlags() {
    String page = ServerCommandRunner.helpPage(new CommandLine(new DemoCommand()).getCommandSpec());
    assertTrue(page.startsWith("Usage:  swarm demo [OPTIONS]\n\nStart a swarm"), page);
    assertTrue(page.contains("      --keep "), page);
  }
}
