package dev.swarm.host.image;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.host.registry.JsonParser;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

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
  static SavedImage read(TarFile archive, String name, String platform, JsonParser json)
      throws IOException {
    try {
      SavedImage image = find(archive, name, json);
      return platform.isEmpty() ? image : image.forPlatform(platform, json);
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
                  .anyMatch(tag ->
                      PushedReference.of(String.valueOf(tag)).equals(PushedReference.of(name))))) {
        return new SavedImage(
            archive, small(archive, String.valueOf(image.get("Config"))), list(image, "Layers"));
      }
    }
    throw TarFile.invalid("has no image named " + name);
  }

  /** {@code manifest.json} has only the engine's platform, and {@code index.json} has them all. */
  private SavedImage forPlatform(String platform, JsonParser json) throws IOException {
    if (archive.find("index.json").isEmpty()) {
      return this;
    }
    for (Object top : list(json.object(small(archive, "index.json").toStringUtf8()), "manifests")) {
      boolean own = false;
      SavedImage wanted = this;
      for (Object entry : list(blob(top, json), "manifests")) {
        Map<?, ?> manifest = blob(entry, json);
        String path = blobPath(manifest.get("config"));
        if (archive.find(path).isPresent()
            && entry instanceof Map<?, ?> described
            && described.get("platform") instanceof Map<?, ?> its) {
          own |= small(archive, path).equals(config);
          if (isPlatform(platform, its.get("architecture"), its.get("variant"))) {
            wanted =
                new SavedImage(
                    archive,
                    small(archive, path),
                    list(manifest, "layers").stream().map(SavedImage::blobPath).toList());
          }
        }
      }
      if (own) {
        return wanted;
      }
    }
    return this;
  }

  static boolean isPlatform(
      String platform, @Nullable Object architecture, @Nullable Object variant) {
    return ("linux/" + architecture + "/" + variant + "/").startsWith(platform + "/");
  }

  private static String blobPath(@Nullable Object descriptor) {
    return descriptor instanceof Map<?, ?> map
        ? "blobs/" + String.valueOf(map.get("digest")).replace(':', '/')
        : "blobs/none";
  }

  /** Returns an empty object for a platform that was never pulled. */
  private Map<?, ?> blob(Object descriptor, JsonParser json) throws IOException {
    Optional<FilePart> file = archive.find(blobPath(descriptor));
    return file.isEmpty() ? Map.of() : json.object(file.get().readSmall().toStringUtf8());
  }

  static List<?> list(Map<?, ?> object, String field) {
    return object.get(field) instanceof List<?> list ? list : List.of();
  }

  private static ByteString small(TarFile archive, String path) throws IOException {
    return archive.find(path).orElseThrow(() -> TarFile.invalid("lacks " + path)).readSmall();
  }

  @Override
  public void send(int position, Receiver receiver) throws IOException {
    FilePart file = layer(position);
    receiver.receive(file.read(), file.size());
  }

  /** The containerd store can omit a layer, and still report success. */
  private FilePart layer(int position) throws IOException {
    return layers.stream()
        .skip(position)
        .limit(1)
        .flatMap(path -> archive.find(String.valueOf(path)).stream())
        .findFirst()
        .orElseThrow(() ->
            new IOException(
                "the image's archive lacks layer %d, which the engine did not export: remove the image and its base image, then pull or build them again"
                    .formatted(position + 1)));
  }

  @Override
  public void close() throws IOException {
    archive.close();
  }
}
