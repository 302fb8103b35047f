package dev.swarm.cli.release;

import dev.swarm.cli.e2e.lab.Faketime;
import dev.swarm.core.api.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A wall clock that starts at a given time after a recording, whose certificates expire. */
record RecordedClock(Duration offset) implements Clock {
  /** {@code directory} has the unpacked recording. */
  static RecordedClock after(Path directory, Duration later) throws IOException {
    Instant recorded = Instant.parse(Files.readString(directory.resolve("recorded-at")).strip());
    return new RecordedClock(Duration.between(Instant.now(), recorded.plus(later)));
  }

  /** Returns the variables for a daemon or a client that runs on this clock. */
  Map<String, String> environment() {
    return Faketime.environment("FAKETIME", "%+d".formatted(offset.toSeconds()));
  }

  /** Starts a test class's {@code main} method in a process that runs on this clock. */
  Process startJava(Path log, Class<?> program, String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "--class-path=" + System.getProperty("java.class.path"),
                program.getName()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(environment());
    return builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
  }

  @Override
  public Instant now() {
    return Instant.now().plus(offset);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }
}
