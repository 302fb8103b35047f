package dev.swarm.compose.local;

import dev.swarm.core.base.io.Reason;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.exec.Programs;
import dev.swarm.host.tar.PipedContent;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs the user's {@code docker}, and other programs of the client's machine. */
public final class LocalCommands {
  private static final int ERROR_LINES = 5;

  private LocalCommands() {}

  /** Returns the output of {@code docker}, without its warnings. */
  public static String output(List<String> arguments) throws IOException {
    List<String> lines = new ArrayList<>();
    docker(arguments, lines::add);
    lines.removeIf(line -> line.startsWith("WARNING"));
    return String.join("\n", lines);
  }

  public static void docker(List<String> arguments, Consumer<String> output) throws IOException {
    docker(arguments, Map.of(), in -> {}, output);
  }

  /**
   * Runs {@code docker} with additional variables. A failure's message has the last lines of
   * output.
   */
  public static void docker(
      List<String> arguments,
      Map<String, String> variables,
      PipedContent.Writer input,
      Consumer<String> output)
      throws IOException {
    docker(arguments, variables, input, output, process -> {});
  }

  /** Also passes the process to {@code started}, so that another thread can end it. */
  public static void docker(
      List<String> arguments,
      Map<String, String> variables,
      PipedContent.Writer input,
      Consumer<String> output,
      Consumer<Process> started)
      throws IOException {
    run(
        Stream.concat(Stream.of("docker"), arguments.stream()).toList(),
        variables,
        input,
        output,
        started);
  }

  /** Runs another program, which must have an argument. */
  public static void run(PipedContent.Writer input, String... command) throws IOException {
    run(List.of(command), Map.of(), input, line -> {}, process -> {});
  }

  private static void run(
      List<String> command,
      Map<String, String> variables,
      PipedContent.Writer input,
      Consumer<String> output,
      Consumer<Process> started)
      throws IOException {
    ProcessBuilder builder = Programs.builder(command).redirectErrorStream(true);
    builder.environment().putAll(variables);
    Process process = start(builder);
    started.accept(process);
    Deque<String> last = new ArrayDeque<>();
    CompletableFuture<Optional<IOException>> written =
        CompletableFuture.supplyAsync(() -> write(process, input), NodeThreads::start);
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        output.accept(line);
        last.add(line);
        if (last.size() > ERROR_LINES) {
          last.remove();
        }
      }
      // Any other failure of the input is the result of docker's end.
      if (written.join().orElse(null) instanceof FileSystemException failure) {
        throw new IOException(unreadable(failure), failure);
      }
      if (exitCode(process) != 0) {
        throw new IOException(
            command.get(0) + " " + command.get(1) + " failed:\n" + String.join("\n", last));
      }
    } finally {
      process.destroy();
    }
  }

  private static Optional<IOException> write(Process process, PipedContent.Writer input) {
    try (OutputStream in = process.getOutputStream()) {
      input.write(in);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(e);
    }
  }

  private static Process start(ProcessBuilder builder) throws IOException {
    try {
      return builder.start();
    } catch (IOException e) {
      throw new IOException(
          "cannot run " + builder.command().getFirst() + "; install it on this machine", e);
    }
  }

  private static int exitCode(Process process) throws IOException {
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /** Explains a failure to read a bind mount's source. */
  public static String unreadable(Exception failure) {
    return (failure instanceof UncheckedIOException ? failure.getCause() : failure)
            instanceof AccessDeniedException denied
        ? "cannot read "
            + denied.getFile()
            + ": permission denied; deploy as a user who can read it, for example with sudo"
        : "cannot read the source: " + Reason.of(failure);
  }
}
