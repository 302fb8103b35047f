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
      Found find(String name, String platform, JsonParser json) {
        return new Found("", () -> SavedImage.read(TarFile.open(file), name, platform, json));
      }
    };
  }

  /** An image, with an ID that changes with its content; the ID is empty if there is none. */
  record Found(String id, ExportedImage.Export export) {}

  /**
   * Returns a source that takes this platform, such as {@code linux/arm64}, from an image that has
   * several. The first call decides.
   */
  public ImageSource preferring(String platform) {
    Arguments.notNull("platform", platform);
    ImageSource source = this;
    return new ImageSource() {
      @Override
      Found find(String name, String later, JsonParser json) throws IOException {
        return source.find(name, platform, json);
      }
    };
  }

  /** Finds the image that is pushed as {@code name}. An empty platform selects the engine's own. */
  abstract Found find(String name, String platform, JsonParser json) throws IOException;
}
