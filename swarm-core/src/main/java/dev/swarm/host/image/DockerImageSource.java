package dev.swarm.host.image;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Reads an image with the user's {@code docker}, which knows the contexts and credentials. */
final class DockerImageSource extends ImageSource {
  private static final int TEXT_BYTES_MAX = 4 << 10;

  private final String image;
  private final Map<String, String> environment;

  DockerImageSource(String image, Map<String, String> environment) {
    this.image = image;
    this.environment = environment;
  }

  @Override
  String id() throws IOException {
    Process docker =
        start(ProcessBuilder.Redirect.PIPE, "inspect", "--format", "{{.Id}}", "--", image);
    try {
      await(docker);
      String id = text(docker.getInputStream());
      return id.contains(":") ? id : "sha256:" + id; // Podman omits the prefix
    } finally {
      docker.destroy();
    }
  }

  @Override
  TarFile open(String id) throws IOException {
    Path file = Files.createTempFile("swarm-image", ".tar");
    try {
      // The tag may name another image by now.
      Process docker = start(ProcessBuilder.Redirect.appendTo(file.toFile()), "save", id);
      try {
        return TarFile.temporary(file, _ -> await(docker));
      } finally {
        docker.destroy();
      }
    } catch (IOException e) {
      Files.deleteIfExists(file);
      throw e;
    }
  }

  private Process start(ProcessBuilder.Redirect output, String... arguments) throws IOException {
    ProcessBuilder builder = new ProcessBuilder("docker", "image").redirectOutput(output);
    builder.command().addAll(List.of(arguments));
    builder.environment().clear();
    builder.environment().putAll(environment);
    try {
      return builder.start();
    } catch (IOException e) {
      throw new IOException(
          "cannot run docker to read image "
              + image
              + ": install Docker's CLI, or push an archive that 'docker save' wrote",
          e);
    }
  }

  private void await(Process docker) throws IOException {
    String error = text(docker.getErrorStream());
    try {
      if (docker.waitFor() != 0) {
        throw new IOException("docker cannot read image " + image + ": " + error);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the push was interrupted");
    }
  }

  private static String text(InputStream output) throws IOException {
    try (output) {
      return new String(output.readNBytes(TEXT_BYTES_MAX), StandardCharsets.UTF_8).strip();
    }
  }
}
