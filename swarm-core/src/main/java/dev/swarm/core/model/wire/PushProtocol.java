package dev.swarm.core.model.wire;

import dev.swarm.v1.ImageBlob;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The limits and formats of pushed images that clients, managers and agents share. */
public final class PushProtocol {
  /** Small enough that the daemon's garbage collector treats a chunk as an ordinary object. */
  public static final int CHUNK_BYTES_MAX = 256 << 10;

  /** The most chunks of a layer that may be in flight. */
  public static final int WINDOW = TransferWindow.BYTES_MAX / CHUNK_BYTES_MAX;

  public static final int CONFIG_BYTES_MAX = 1 << 20;

  /** Docker's limit is 125. */
  public static final int LAYERS_MAX = 128;

  public static final String MANIFEST_TYPE = "application/vnd.oci.image.manifest.v1+json";

  private static final Pattern DIGEST = Pattern.compile("sha256:[0-9a-f]{64}");

  private PushProtocol() {}

  public static boolean isDigest(String text) {
    return DIGEST.matcher(text).matches();
  }

  /** Returns an image's manifest. Any change to this text gives every image another digest. */
  public static String manifest(ImageBlob config, List<ImageBlob> layers) {
    return "{\"schemaVersion\":2,\"mediaType\":\"%s\",\"config\":%s,\"layers\":[%s]}"
        .formatted(
            MANIFEST_TYPE,
            descriptor("config.v1+json", config),
            layers.stream()
                .map(layer -> descriptor("layer.v1.tar", layer))
                .collect(Collectors.joining(",")));
  }

  private static String descriptor(String type, ImageBlob blob) {
    return "{\"mediaType\":\"application/vnd.oci.image.%s\",\"digest\":\"%s\",\"size\":%s}"
        .formatted(type, blob.getDigest(), blob.getSize());
  }
}
