package dev.swarm.compose;

import dev.swarm.core.port.Reason;
import java.io.BufferedReader;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs the user's {@code docker} and {@code tar}. */
final class LocalCommands {
  private static final int ERROR_LINES = 5;

  private LocalCommands() {}

  /**
   * Runs {@code docker} with additional variables. A failure's message has the last lines of
   * output.
   */
  static void docker(List<String> arguments, Map<String, String> variables, Consumer<String> output)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(Stream.of("docker"), arguments.stream()).toList())
            .redirectErrorStream(true);
    builder.environment().putAll(variables);
    Process process = start(builder);
    Deque<String> last = new ArrayDeque<>();
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        output.accept(line);
        last.add(line);
        if (last.size() > ERROR_LINES) {
          last.remove();
        }
      }
      if (exitCode(process) != 0) {
        throw new IOException(
            "docker " + arguments.getFirst() + " failed:\n" + String.join("\n", last));
      }
    } finally {
      process.destroy();
    }
  }

  /**
   * Returns a directory as a tar archive. If the archive is incomplete, the stream fails at its
   * end.
   *
   * @param emptied directories whose content is left out
   */
  static InputStream archive(Path directory, List<Path> emptied) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of("tar", "-c", "-f", "-", "--numeric-owner", "-C", directory.toString()));
    emptied.forEach(
        inner ->
            command.add(
                "--exclude=./"
                    + LocalBinds.slashed(directory.relativize(inner))
                        .replaceAll("[*?\\[\\\\]", "\\\\$0")
                    + "/*"));
    command.add(".");
    Path errors = Files.createTempFile("swarm-tar", ".log");
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(errors.toFile());
    builder.environment().put("COPYFILE_DISABLE", "1"); // macOS would add ._ files
    try {
      return new Archive(start(builder), errors);
    } catch (IOException e) {
      Files.delete(errors);
      throw e;
    }
  }

  private static final class Archive extends FilterInputStream {
    private final Process tar;
    private final Path errors;

    Archive(Process tar, Path errors) {
      super(tar.getInputStream());
      this.tar = tar;
      this.errors = errors;
    }

    @Override
    public int read() throws IOException {
      return checked(in.read());
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      return checked(in.read(bytes, offset, length));
    }

    private int checked(int result) throws IOException {
      if (result < 0 && exitCode(tar) != 0) {
        throw new IOException(
            new String(Files.readAllBytes(errors), StandardCharsets.UTF_8)
                .lines()
                .findFirst()
                .orElse("tar failed"));
      }
      return result;
    }

    @Override
    public void close() throws IOException {
      tar.destroy();
      Files.deleteIfExists(errors);
    }
  }

  private static Process start(ProcessBuilder builder) throws IOException {
    try {
      Process process = builder.start();
      process.getOutputStream().close();
      return process;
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
  static String unreadable(Exception failure) {
    return (failure instanceof UncheckedIOException ? failure.getCause() : failure)
            instanceof AccessDeniedException denied
        ? "cannot read "
            + denied.getFile()
            + ": permission denied; deploy as a user who can read it, for example with sudo"
        : "cannot read the source: " + Reason.of(failure);
  }
}
