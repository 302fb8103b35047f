package dev.swarm.manager.operation.image;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.spec.RoutePorts;
import dev.swarm.core.model.wire.PushProtocol;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ImageBlob;
import dev.swarm.v1.ImageContent;
import docker.swarmkit.v1.Platform;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * The parts of an image's config JSON that a manager checks.
 *
 * @param layers the digests of the uncompressed layers
 */
record ImageConfig(Platform platform, List<String> layers) {
  private static final ObjectMapper JSON =
      new ObjectMapper()
          .enable(com.fasterxml.jackson.core.JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  static ImageConfig of(ImageContent image) {
    return new ImageConfig(
        image.getPlatform(), image.getLayersList().stream().map(ImageBlob::getDigest).toList());
  }

  static ImageConfig parse(ByteString bytes) throws RejectedException {
    JsonNode config;
    try {
      config = JSON.readTree(bytes.toStringUtf8());
    } catch (IOException e) {
      throw invalid("is not valid JSON"); // the parser's message could quote an environment value
    }
    List<String> layers =
        field(field(config, "rootfs"), "diff_ids").valueStream().map(JsonNode::asText).toList();
    if (layers.isEmpty()
        || layers.size() > PushProtocol.LAYERS_MAX
        || !layers.stream().allMatch(PushProtocol::isDigest)) {
      throw invalid(
          "must list 1 to " + PushProtocol.LAYERS_MAX + " layers by their SHA-256 digests");
    }
    return new ImageConfig(
        Platform.newBuilder()
            .setOs(word(config, "os"))
            .setArchitecture(word(config, "architecture"))
            .build(),
        layers);
  }

  /** Returns the paths of the VOLUME instructions in a config that {@link #parse} accepted. */
  static List<String> volumes(ByteString bytes) throws IOException {
    return keys(bytes, "/config/Volumes");
  }

  /** Returns the ports of the EXPOSE instructions that could serve HTTP. */
  static List<Integer> ports(ByteString bytes) throws IOException {
    return RoutePorts.parse(keys(bytes, "/config/ExposedPorts").stream());
  }

  private static List<String> keys(ByteString bytes, String pointer) throws IOException {
    return JSON.readTree(bytes.toStringUtf8())
        .at(pointer)
        .propertyStream()
        .map(Map.Entry::getKey)
        .toList();
  }

  private static String word(JsonNode config, String name) throws RejectedException {
    String value = field(config, name).asText();
    if (!value.matches("\\w{1,32}")) {
      throw invalid("has no valid " + name);
    }
    return value;
  }

  /**
   * An engine ignores the case of field names, and reuses any layer that the config lists. A second
   * spelling could therefore name another stack's layers.
   */
  private static JsonNode field(JsonNode object, String name) throws RejectedException {
    if (object.properties().stream().filter(field -> field.getKey().equalsIgnoreCase(name)).count()
        > 1) {
      throw invalid("has the field " + name + " twice");
    }
    return object.path(name);
  }

  private static RejectedException invalid(String problem) {
    return new RejectedException(Refuse.invalid("the image's config " + problem));
  }
}
