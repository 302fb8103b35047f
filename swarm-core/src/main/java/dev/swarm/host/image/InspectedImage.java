package dev.swarm.host.image;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.PushedImage;
import dev.swarm.host.registry.JsonParser;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An image of the user's engine, as {@code docker image inspect} described it. */
public final class InspectedImage extends ImageSource {
  /** The fields that describe how the engine names and stores an image. */
  private static final Set<String> STORAGE_FIELDS =
      Set.of(
          "Id",
          "RepoTags",
          "RepoDigests",
          "Descriptor",
          "Manifests",
          "Identity",
          "Metadata",
          "Parent",
          "Size",
          "VirtualSize",
          "GraphDriver");

  private final DockerImageSource docker;
  private final Map<?, ?> details;

  InspectedImage(DockerImageSource docker, Map<?, ?> details) {
    this.docker = docker;
    this.details = details;
  }

  /** Inspects one or more images with a single process. */
  public static List<InspectedImage> all(List<String> names, JsonParser json) throws IOException {
    List<Map<?, ?>> details =
        new DockerImageSource(String.join(" or ", names), System.getenv()).inspect(names, json);
    return IntStream.range(0, names.size())
        .mapToObj(i ->
            new InspectedImage(
                new DockerImageSource(names.get(i), System.getenv()), details.get(i)))
        .toList();
  }

  /** Returns the engine's ID of the image. */
  public String id() {
    return String.valueOf(details.get("Id"));
  }

  public List<String> tags() {
    return SavedImage.list(details, "RepoTags").stream().map(String::valueOf).toList();
  }

  /** Whether the image has neither a tag nor a name with a digest. */
  public boolean isDangling() {
    return Stream.concat(tags().stream(), SavedImage.list(details, "RepoDigests").stream())
        .allMatch(name -> String.valueOf(name).matches("(<none>|moby-dangling)[:@].*"));
  }

  /** Only a graph driver describes the directories of an image's layers. */
  public boolean isInContainerdStore() {
    return !(details.get("GraphDriver") instanceof Map<?, ?> driver
        && driver.get("Data") instanceof Map);
  }

  /** Whether a push for this platform would send {@code sourceId} as the image's ID. */
  public boolean hasSourceId(String sourceId, String platform) {
    return SavedImage.isPlatform(platform, details.get("Architecture"), details.get("Variant"))
        && contentId(details).equals(sourceId);
  }

  public boolean hasContentOf(InspectedImage other) {
    return contentId(details).equals(contentId(other.details));
  }

  public boolean sharesLayerWith(InspectedImage other) {
    return !Collections.disjoint(layers(details), layers(other.details));
  }

  /** Whether both images have the same layers, apart from the given numbers of last ones. */
  public boolean differsOnlyInLastLayers(int count, InspectedImage other, int otherCount) {
    List<?> own = layers(details);
    List<?> others = layers(other.details);
    int common = own.size() - count;
    return common >= 0
        && common == others.size() - otherCount
        && own.subList(0, common).equals(others.subList(0, common));
  }

  /** Whether both images run their files in the same way, apart from the labels with a prefix. */
  public boolean hasSettingsOf(InspectedImage other, String ignoredLabels) {
    return platform().equals(other.platform())
        && settings(ignoredLabels).equals(other.settings(ignoredLabels));
  }

  private Map<Object, @Nullable Object> settings(String ignoredLabels) {
    Map<Object, @Nullable Object> settings = new HashMap<>();
    if (details.get("Config") instanceof Map<?, ?> config) {
      settings.putAll(config);
    }
    settings.remove("Image"); // the classic builder's previous step
    Map<?, ?> labels =
        settings.get("Labels") instanceof Map<?, ?> all ? new HashMap<>(all) : new HashMap<>();
    labels.keySet().removeIf(key -> String.valueOf(key).startsWith(ignoredLabels));
    settings.put("Labels", labels);
    return settings;
  }

  public Optional<String> label(String key) {
    return details.get("Config") instanceof Map<?, ?> config
            && config.get("Labels") instanceof Map<?, ?> labels
            && labels.get(key) instanceof String value
        ? Optional.of(value)
        : Optional.empty();
  }

  /** Returns a platform such as {@code linux/arm/v7}. */
  public String platform() {
    return Stream.of("Os", "Architecture", "Variant")
        .map(key -> Objects.toString(details.get(key), ""))
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining("/"));
  }

  static List<?> layers(Map<?, ?> details) {
    return details.get("RootFS") instanceof Map<?, ?> root
        ? SavedImage.list(root, "Layers")
        : List.of();
  }

  /**
   * Returns an ID that changes with the image's layers and settings. The containerd store's own ID
   * also covers the attestations, which differ after every build.
   */
  static String contentId(Map<?, ?> details) {
    Map<?, ?> content = new HashMap<>(details);
    if (!layers(details).isEmpty()) {
      content.keySet().removeAll(STORAGE_FIELDS);
    }
    return PushedImage.digestOf(ByteString.copyFromUtf8(canonical(content)));
  }

  private static String canonical(@Nullable Object value) {
    return switch (value) {
      case Map<?, ?> fields ->
          fields.entrySet().stream()
              .map(field -> canonical(field.getKey()) + canonical(field.getValue()))
              .sorted()
              .collect(Collectors.joining(",", "{", "}"));
      case List<?> items -> items.stream().map(InspectedImage::canonical).toList().toString();
      case String text -> text.length() + ":" + text;
      case null, default -> String.valueOf(value);
    };
  }

  @Override
  Found find(String name, String platform, JsonParser json) {
    return docker.found(details, name, platform, json);
  }
}
