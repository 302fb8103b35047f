package dev.swarm.host.image;

import dev.swarm.host.IoFutures;
import dev.swarm.host.LargeTemporaryFiles;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.exec.Programs;
import dev.swarm.host.registry.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** Reads an image with the user's {@code docker}, which knows the contexts and credentials. */
final class DockerImageSource extends ImageSource {
  private static final int TEXT_BYTES_MAX = 4 << 20;

  /** A smaller image is saved faster than it is exported in several steps. */
  private static final long LARGE_BYTES = 30_000_000;

  /** Once the engine has compressed this share of an image, saving all of it may be faster. */
  private static final int SAVE_AFTER_PERCENT = 4;

  private final String image;
  private final Map<String, String> environment;

  DockerImageSource(String image, Map<String, String> environment) {
    this.image = image;
    this.environment = environment;
  }

  @Override
  Found find(String name, String platform, JsonParser json) throws IOException {
    return found(inspect(List.of(image), json).getFirst(), name, platform, json);
  }

  /** With {@code --format}, an old CLI would drop the settings that it does not know. */
  List<Map<?, ?>> inspect(List<String> names, JsonParser json) throws IOException {
    String output =
        run(
            Stream.concat(Stream.of("image", "inspect", "--"), names.stream())
                .toArray(String[]::new));
    List<Map<?, ?>> images = new ArrayList<>();
    for (Object each : SavedImage.list(json.object("{\"images\":" + output + "}"), "images")) {
      if (each instanceof Map<?, ?> details) {
        images.add(details);
      }
    }
    if (images.size() != names.size()) {
      throw new IOException("docker did not describe image " + image);
    }
    return images;
  }

  Found found(Map<?, ?> details, String name, String platform, JsonParser json) {
    String id = "sha256:" + String.valueOf(details.get("Id")).replace("sha256:", ""); // for Podman
    ExportedImage.Export whole = () -> SavedImage.read(save(id), name, platform, json);
    if (!platform.isEmpty()
        && !SavedImage.isPlatform(platform, details.get("Architecture"), details.get("Variant"))) {
      return new Found("", whole); // the ID is that of all the image's platforms
    }
    return new Found(
        InspectedImage.contentId(details),
        () -> hasFasterExport(details) ? fasterExport(details, id, json, whole) : whole.run());
  }

  private ExportedImage fasterExport(
      Map<?, ?> details, String id, JsonParser json, ExportedImage.Export whole)
      throws IOException {
    SelectiveExport selective = new SelectiveExport(details, json, new TemporaryTag(id), whole);
    return new RacingExport(
        selective, selective.whenReceived(size(details) / 100 * SAVE_AFTER_PERCENT), whole);
  }

  private static long size(Map<?, ?> details) {
    String size = String.valueOf(details.get("Size"));
    return size.matches("\\d{1,18}") ? Long.parseLong(size) : 0;
  }

  /** The image needs a tag of its own, or removing the temporary tag would delete the image. */
  private boolean hasFasterExport(Map<?, ?> details) {
    return !SavedImage.list(details, "RepoTags").isEmpty()
        && size(details) >= LARGE_BYTES
        && isEngineLocal();
  }

  private boolean isEngineLocal() {
    try {
      return run("context", "inspect", "--format", "{{.Endpoints.docker.Host}}")
          .startsWith("unix:");
    } catch (IOException e) {
      return false;
    }
  }

  /** Tags the image for its pushes. */
  private final class TemporaryTag implements SelectiveExport.Pusher {
    private final String id;

    private volatile String tag = "";

    TemporaryTag(String id) {
      this.id = id;
    }

    @Override
    public void push(String name) throws IOException {
      if (tag.isEmpty()) {
        run("image", "tag", id, name);
        tag = name;
      }
      run("image", "push", "--quiet", name);
    }

    @Override
    public void untag() throws IOException {
      String name = tag;
      tag = "";
      if (!name.isEmpty()) {
        run("image", "rm", "--no-prune", name);
      }
    }
  }

  private String run(String... arguments) throws IOException {
    Process docker = start(ProcessBuilder.Redirect.PIPE, arguments);
    try {
      String output = text(docker.getInputStream());
      await(docker);
      return output;
    } finally {
      docker.destroy();
    }
  }

  private TarFile save(String id) throws IOException {
    Path file = LargeTemporaryFiles.create("swarm-image", ".tar");
    try {
      // The tag may name another image by now.
      Process docker = start(ProcessBuilder.Redirect.appendTo(file.toFile()), "image", "save", id);
      try {
        // On Windows, the file cannot be opened for deletion while docker writes it.
        await(docker);
        return TarFile.temporary(file, channel -> {});
      } finally {
        docker.destroy();
      }
    } catch (IOException e) {
      Files.deleteIfExists(file);
      throw LargeTemporaryFiles.explain(e);
    }
  }

  private Process start(ProcessBuilder.Redirect output, String... arguments) throws IOException {
    List<String> command = Stream.concat(Stream.of("docker"), Stream.of(arguments)).toList();
    ProcessBuilder builder = Programs.builder(command).redirectOutput(output);
    builder.environment().clear();
    builder.environment().putAll(environment);
    builder.environment().remove("DOCKER_CONTENT_TRUST"); // a push would ask for a signing key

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
    // Unlike the wait, a read cannot be interrupted.
    FutureTask<String> error = new FutureTask<>(() -> text(docker.getErrorStream()));
    NodeThreads.start(error);
    try {
      if (docker.waitFor() != 0) {
        throw new IOException("docker cannot read image " + image + ": " + IoFutures.await(error));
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
