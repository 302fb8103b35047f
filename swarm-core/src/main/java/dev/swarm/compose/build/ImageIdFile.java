package dev.swarm.compose.build;

import dev.swarm.core.base.io.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The temporary file to which {@code docker build} writes the ID of its image. */
public final class ImageIdFile {
  public interface Build {
    void run(List<String> flags) throws IOException;
  }

  private ImageIdFile() {}

  /**
   * Runs a build, and returns the ID if docker has reported one.
   *
   * @param fallback runs without flags if no file can be used
   */
  public static Optional<String> capture(Build build, Build fallback) throws IOException {
    Path directory;
    try {
      directory = Files.createTempDirectory("swarm-build");
    } catch (IOException e) {
      fallback.run(List.of());
      return Optional.empty();
    }
    Path file = directory.resolve("id");
    try {
      build.run(List.of("--iidfile=" + file));
      return Files.exists(file) ? Optional.of(Files.readString(file).strip()) : Optional.empty();
    } catch (IOException e) {
      // A docker from a snap cannot write to this process's temporary files.
      if (!Reason.of(e).contains(String.valueOf(directory.getFileName()))) {
        throw e;
      }
      fallback.run(List.of());
      return Optional.empty();
    } finally {
      Files.deleteIfExists(file);
      Files.deleteIfExists(directory);
    }
  }
}
