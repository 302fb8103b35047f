package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The packaged program works whatever the caller's locale and Java options are. */
final class LauncherIT {
  private static final String COMPOSE_FILE =
      "echo 'services: {a: {image: x, user: \"<%s>\"}}' > %s\n";

  @TempDir private Path folder;

  /** Runs from a file, because this JVM's own locale may not encode the script's characters. */
  private CommandResult shell(String script) throws IOException {
    Path file = Files.writeString(folder.resolve("script"), "cd \"${0%/*}\"\n" + script);
    return ExternalCommands.run(
        List.of(
            "env",
            "-i",
            "PATH=/usr/bin:/bin",
            "SWARM=" + DaemonProcess.program().toAbsolutePath(),
            "sh",
            "-e",
            file.toString()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "LC_ALL=C", "LANG=xx_XX.UTF-8", "LANG=C.UTF-8 LC_TIME=xx_XX.UTF-8"})
  void nonAsciiTextSurvivesAndTheLocaleDoesNotLeak(String locale) throws IOException {
    // The trap removes the directory that this JVM may be unable to name.
    String out =
        shell(
                "mkdir café; trap 'rm -r café' EXIT\n"
                    + COMPOSE_FILE.formatted("${T} ${LC_ALL-unset}", "café/é.yml")
                    + "echo 'data-dir: /tmp/données' > café/daemon.yaml\n"
                    + locale
                    + " T=pässwörd \"$SWARM\" stack config -c café/é.yml\n"
                    + locale
                    + " \"$SWARM\" daemon --config-file café/daemon.yaml --show-config\n")
            .ok();

    assertTrue(out.contains(locale.equals("LC_ALL=C") ? "<pässwörd C>" : "<pässwörd unset>"), out);
    assertTrue(out.contains("/tmp/données"), out);
  }

  @Test
  void failedWriteToAnOutputFileFailsTheCommand() throws IOException {
    // A read-only descriptor fails like a full disk.
    CommandResult result =
        shell(
            COMPOSE_FILE.formatted("a", "c.yml")
                + "touch out; \"$SWARM\" stack config -c c.yml 1<out || echo \"exit $?\"");

    assertEquals("exit 1", result.out().strip());
    assertTrue(result.err().contains("cannot write to standard output"), result::toString);
  }

  /** Without the launcher, the JVM is in the same state as on a host that lacks C.UTF-8. */
  @Test
  void argumentsAndVariablesThatAnAsciiJvmCannotDecodeAreRejected() throws IOException {
    CommandResult commandResult =
        shell(
            COMPOSE_FILE.formatted("${T}", "c.yml")
                + """
                home=${SWARM%/*}/..
                main() { "$home/runtime/bin/java" -cp "$home/lib/daemon/*" dev.swarm.cli.Main "$@"; }
                export T=pässwörd
                main stack config -c c.yml || true
                main stack config -c é.yml || main daemon --config-file é.yml --show-config
                """);

    List<String> errors = commandResult.err().lines().toList();
    assertEquals("", commandResult.out());
    assertEquals(3, errors.size(), commandResult::toString);
    assertTrue(errors.getFirst().contains("variable T is not valid"), commandResult::toString);
    assertTrue(errors.stream().allMatch(line -> line.endsWith("C.UTF-8")), commandResult::toString);
    assertEquals(125, commandResult.code(), commandResult::toString);
  }

  @Test
  void javaOptionsForOtherProgramsAreIgnoredButCanBeInterpolated() throws IOException {
    CommandResult commandResult =
        shell(
            COMPOSE_FILE.formatted("$JAVA_TOOL_OPTIONS|$JDK_JAVA_OPTIONS|$home|$command", "c.yml")
                + """
                export JAVA_TOOL_OPTIONS='-XX:+UseG1GC  $(x)' JDK_JAVA_OPTIONS=-XX:+UseZGC
                export _JAVA_OPTIONS=-Xms2g home=h command=c
                "$SWARM" stack config -c c.yml
                : > daemon.yaml
                SWARM_DAEMON_JAVA_OPTS=-XX:+UseSerialGC "$SWARM" daemon --config-file daemon.yaml --show-config
                """);

    assertTrue(
        commandResult.ok().contains("<-XX:+UseG1GC  $(x)|-XX:+UseZGC|h|c>"),
        commandResult::toString);
    assertEquals("", commandResult.err());
  }
}
