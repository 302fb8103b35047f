package dev.swarm.host.exec;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs a command with a time limit and an output limit. Standard error is discarded, and exception
 * messages contain no output, because either may hold secrets.
 */
public final class ExternalCommand {
  public static final int OUTPUT_BYTES_MAX = 64 << 10;

  private static final Duration POLL = Duration.ofMillis(20);

  private final String name;
  private final Map<String, String> environment;
  private final Duration timeout;

  public record Result(int exitCode, String output) {
    @Override
    public String toString() {
      return "exit code " + exitCode;
    }
  }

  /**
   * Creates a runner for one program.
   *
   * @param name a file name, looked up in the absolute directories of {@code PATH}
   * @param environment the command's complete environment, including {@code PATH}
   */
  public ExternalCommand(String name, Map<String, String> environment, Duration timeout) {
    this.name = name;
    this.environment = Map.copyOf(environment);
    this.timeout = timeout;
  }

  /**
   * Runs the command and blocks until it exits.
   *
   * @param input standard input; must fit into a pipe's buffer (4 KiB)
   * @throws IOException if the command is not installed or exceeds a limit, which kills it
   */
  public Result run(List<String> arguments, String input) throws IOException {
    List<String> words = new ArrayList<>(List.of(executable().toString()));
    words.addAll(arguments);
    ProcessBuilder builder = Programs.builder(words).redirectError(Redirect.DISCARD);
    builder.environment().clear();
    builder.environment().putAll(environment);
    Process process = builder.start();
    try {
      send(process, input);
      String output = read(process);
      return new Result(process.exitValue(), output);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(name + " was interrupted");
    } finally {
      List<ProcessHandle> children = process.isAlive() ? process.descendants().toList() : List.of();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private Path executable() throws IOException {
    for (String directory : environment.getOrDefault("PATH", "").split(":", -1)) {
      if (directory.startsWith("/")) {
        Path candidate = Path.of(directory, name);
        if (Files.isRegularFile(candidate) && Files.isExecutable(candidate)) {
          return candidate;
        }
      }
    }
    throw new IOException(name + " was not found on the PATH");
  }

  private static void send(Process process, String input) {
    try (OutputStream stdin = process.getOutputStream()) {
      stdin.write(input.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      // The command exited without reading its input. Its exit code tells the result.
    }
  }

  /**
   * Reads standard output until the process exits. Polls, as a child process may keep the pipe
   * open.
   */
  private String read(Process process) throws IOException, InterruptedException {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    InputStream stdout = process.getInputStream();
    for (long polls = Math.max(1, timeout.dividedBy(POLL)); polls > 0; polls--) {
      boolean exited = process.waitFor(POLL.toMillis(), TimeUnit.MILLISECONDS);
      output.writeBytes(stdout.readNBytes(Math.min(stdout.available(), OUTPUT_BYTES_MAX + 1)));
      if (output.size() > OUTPUT_BYTES_MAX) {
        throw new IOException(name + " wrote more than " + OUTPUT_BYTES_MAX + " bytes");
      }
      if (exited) {
        return output.toString(StandardCharsets.UTF_8);
      }
    }
    throw new IOException(name + " did not finish within " + timeout.toSeconds() + " s");
  }
}
