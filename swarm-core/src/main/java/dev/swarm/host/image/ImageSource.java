package dev.swarm.host.image;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.host.registry.JsonParser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** A local container image to push. Each push reads it again. */
@PublicApi
public abstract class ImageSource {
  ImageSource() {}

  /** Returns an image of the engine that the program {@code docker} connects to. */
  public static ImageSource docker(String image) {
    return docker(image, System.getenv());
  }

  /** Like {@link #docker(String)}, with the complete environment of {@code docker}. */
  public static ImageSource docker(String image, Map<String, String> environment) {
    Arguments.notNull("image", image);
    Arguments.notNull("environment", environment);
    return new DockerImageSource(image, Map.copyOf(environment));
  }

  /** Returns an image in a file or pipe that {@code docker save} wrote, with or without gzip. */
  public static ImageSource archive(Path file) {
    Arguments.notNull("file", file);
    return new ImageSource() {
      @Override
      Found find(String name, JsonParser json) {
        return new Found("", () -> SavedImage.read(TarFile.open(file), name, json));
      }
    };
  }

  /** An image, with an ID that changes with its content; the ID is empty if there is none. */
  record Found(String id, ExportedImage.Export export) {}

  /** Finds the image that is pushed as {@code name}. */
  abstract Found find(String name, JsonParser json) throws IOException;
}
