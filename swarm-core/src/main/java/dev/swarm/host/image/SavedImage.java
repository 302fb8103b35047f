package dev.swarm.host.image;

import com.google.protobuf.ByteString;
import dev.swarm.core.docker.PushedReference;
import dev.swarm.host.registry.JsonParser;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * An image in the output of {@code docker save}. Only {@code manifest.json} describes it in the
 * same way for all engines and image stores.
 *
 * @param layers the paths of the layers, in the config's order
 */
record SavedImage(TarFile archive, ByteString config, List<?> layers) implements ExportedImage {
  /**
   * Reads the archive's only image, or else the image that has this name. Takes over the archive.
   */
  static SavedImage read(TarFile archive, String name, JsonParser json) throws IOException {
    try {
      return find(archive, name, json);
    } catch (IOException | RuntimeException e) {
      archive.close();
      throw e;
    }
  }

  private static SavedImage find(TarFile archive, String name, JsonParser json) throws IOException {
    String manifest = small(archive, "manifest.json").toStringUtf8();
    List<?> images;
    try {
      images = list(json.object("{\"images\":" + manifest + "}"), "images");
    } catch (IOException e) {
      throw TarFile.invalid("has an invalid manifest.json");
    }
    for (Object entry : images) {
      if (entry instanceof Map<?, ?> image
          && (images.size() == 1
              || list(image, "RepoTags").stream()
                  .anyMatch(
                      tag ->
                          PushedReference.of(String.valueOf(tag))
                              .equals(PushedReference.of(name))))) {
        return new SavedImage(
            archive, small(archive, String.valueOf(image.get("Config"))), list(image, "Layers"));
      }
    }
    throw TarFile.invalid("has no image named " + name);
  }

  static List<?> list(Map<?, ?> object, String field) {
    return object.get(field) instanceof List<?> list ? list : List.of();
  }

  private static ByteString small(TarFile archive, String path) throws IOException {
    return archive.find(path).orElseThrow(() -> TarFile.invalid("lacks " + path)).readSmall();
  }

  /** The containerd store can omit a layer, and still report success. */
  @Override
  public FilePart layer(int position) throws IOException {
    return layers.stream()
        .skip(position)
        .limit(1)
        .flatMap(path -> archive.find(String.valueOf(path)).stream())
        .findFirst()
        .orElseThrow(
            () ->
                new IOException(
                    "the image's archive lacks layer %d, which the engine did not export: remove the image and its base image, then pull or build them again"
                        .formatted(position + 1)));
  }

  @Override
  public void close() throws IOException {
    archive.close();
  }
}
