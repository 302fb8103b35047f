package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code swarm demo} as an unprivileged user without a container engine. */
final class DemoIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /** The UID of Debian's user "nobody". */
  private static final String NOBODY = "65534";

  @Test
  void demoRunsAndLeavesNoProcessesOrFiles(@TempDir Path home) throws IOException {
    Files.setPosixFilePermissions(
        home, java.nio.file.attribute.PosixFilePermissions.fromString("rwxrwxrwx"));
    CommandResult demo =
        ExternalCommands.run(
            asAnyone(),
            Map.of(
                "HOME",
                home.toString(),
                "TMPDIR",
                home.toString(),
                "SWARM_DAEMON_JAVA_OPTS",
                "-Djava.io.tmpdir=" + home),
            LIMIT);
    ScenarioLog.of("demo", records()).ran(demo);
    String out = demo.ok();
    for (String output :
        List.of(
            "export SWARM_HOST=",
            "HOSTNAME",
            "MANAGER STATUS",
            "Leader",
            "CURRENT STATE",
            "Down",
            "\\_ ")) {
      assertTrue(out.contains(output), () -> "the demo never said \"" + output + "\":\n" + out);
    }
    Poller.await("its processes ended", Duration.ofSeconds(10), () -> left(home).isEmpty());
    try (var files = Files.list(home)) {
      assertEquals(List.of(), files.toList(), "it left files");
    }
  }

  /**
   * The launcher must find the subcommand, because the CLI and the daemon have different class
   * paths.
   */
  @Test
  void daemonCommandIsRecognizedAfterHostFlag() {
    String program = DaemonProcess.program().toString();
    CommandResult help =
        ExternalCommands.run(List.of(program, "--host", "unix:///nowhere", "daemon", "--help"));
    assertTrue(help.ok().startsWith("Usage:  swarm daemon"), help.ok());
  }

  private static Path records() {
    return Path.of(System.getProperty("swarm.e2e.records", "target/e2e")).resolve("demo");
  }

  private static List<String> asAnyone() {
    List<String> words = new ArrayList<>();
    List<String> nobody =
        List.of("setpriv", "--reuid", NOBODY, "--regid", NOBODY, "--clear-groups");
    if (System.getProperty("user.name", "").equals("root") && reachable(nobody)) {
      words.addAll(nobody);
    }
    words.addAll(List.of(DaemonProcess.program().toString(), "demo"));
    return words;
  }

  /** Returns whether that user can execute the launcher, which may be in a root-only directory. */
  private static boolean reachable(List<String> nobody) {
    List<String> words = new ArrayList<>(nobody);
    words.addAll(List.of("test", "-x", DaemonProcess.program().toString()));
    return ExternalCommands.run(words).succeeded();
  }

  private static List<String> left(Path home) {
    return ProcessHandle.allProcesses()
        .map(process -> process.info().commandLine().orElse(""))
        .filter(line -> line.contains(home.toString()))
        .toList();
  }
}
