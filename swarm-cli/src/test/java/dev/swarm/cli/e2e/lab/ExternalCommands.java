package dev.swarm.cli.e2e.lab;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Runs external commands on the test machine, with a timeout or in the background. */
public final class ExternalCommands {
  static final Duration LIMIT = Duration.ofSeconds(90);

  private static final AtomicLong RUNS = new AtomicLong();

  private ExternalCommands() {}

  /** Returns the number of commands that this JVM has run. */
  static long runs() {
    return RUNS.get();
  }

  public static CommandResult run(List<String> command) {
    return run(command, Map.of(), LIMIT);
  }

  /** Runs a command with empty input. After the timeout it is killed and reports exit code -1. */
  public static CommandResult run(
      List<String> command, Map<String, String> environment, Duration limit) {
    return run(command, environment, limit, new File("/dev/null"));
  }

  public static CommandResult run(
      List<String> command, Map<String, String> environment, Duration limit, File input) {
    RUNS.incrementAndGet();
    Path out = null;
    Path err = null;
    try {
      out = Files.createTempFile("swarm-e2e", ".out");
      err = Files.createTempFile("swarm-e2e", ".err");
      ProcessBuilder builder = new ProcessBuilder(command);
      builder.environment().putAll(environment);
      builder.redirectInput(input).redirectOutput(out.toFile()).redirectError(err.toFile());
      int code = await(builder.start(), limit);
      return new CommandResult(
          String.join(" ", command), code, Files.readString(out), Files.readString(err));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      delete(out);
      delete(err);
    }
  }

  public static List<String> java(Class<?> program) {
    return List.of(
        System.getProperty("java.home") + "/bin/java",
        "-Xmx64m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "--enable-native-access=ALL-UNNAMED",
        "-cp",
        program.getProtectionDomain().getCodeSource().getLocation().getPath(),
        program.getName());
  }

  private static int await(Process process, Duration limit) {
    try {
      if (process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        return process.exitValue();
      }
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().waitFor();
      return -1;
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      return -1;
    }
  }

  static Process start(List<String> command, Map<String, String> environment, Path log) {
    try {
      ProcessBuilder builder = new ProcessBuilder(command);
      builder.environment().putAll(environment);
      return builder
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(@org.jspecify.annotations.Nullable Path file) {
    if (file != null && !file.toFile().delete()) {
      file.toFile().deleteOnExit();
    }
  }
}
