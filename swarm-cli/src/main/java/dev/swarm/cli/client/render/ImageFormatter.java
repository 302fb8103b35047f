package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.docker.ImageReference;
import dev.swarm.core.text.Printable;
import dev.swarm.v1.NodeImage;
import dev.swarm.v1.PushedImageInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Formats the output of {@code swarm image ls} and {@code swarm image prune}. */
public final class ImageFormatter {
  private static final String COLUMNS = "table {{.Node}}\t{{.Image}}\t{{.ID}}\t{{.Size}}";
  private static final Map<String, String> HEADERS =
      Map.of(
          "Node", "NODE",
          "NodeID", "NODE ID",
          "Image", "IMAGE",
          "ID", "ID",
          "Size", "SIZE",
          "LastUsedAt", "LAST USED AT",
          "KeptFor", "KEPT FOR");

  private ImageFormatter() {}

  /** Formats the images as a table, or with the {@code --format} value if it is not empty. */
  public static String table(List<NodeImage> images, String format) {
    return new ListFormatter(COLUMNS + "\t{{.KeptFor}}", HEADERS)
        .render(format, images.stream().map(ImageFormatter::row).toList());
  }

  /**
   * Like {@link #table}, for pushed images. A version that its name no longer means has a digest.
   */
  public static String pushed(List<PushedImageInfo> images, String format) {
    return new ListFormatter(
            "table {{.Stack}}\t{{.Image}}\t{{.Platform}}\t{{.Size}}\t{{.Copies}}\t{{.KeptFor}}",
            Map.of(
                "Stack",
                "STACK",
                "Image",
                "IMAGE",
                "Reference",
                "REFERENCE",
                "Platform",
                "PLATFORM",
                "Size",
                "SIZE",
                "PushedAt",
                "PUSHED AT",
                "Copies",
                "COPIES",
                "KeptFor",
                "KEPT FOR"))
        .render(format, images.stream().map(ImageFormatter::pushedRow).toList());
  }

  private static JsonNode pushedRow(PushedImageInfo image) {
    return ListFormatter.row(
        Map.of(
            "Stack",
            image.getStack(),
            "Image",
            image.getCurrent()
                ? ImageReference.parse(image.getReference()).shortened().toString()
                : shortened(image.getReference()),
            "Reference",
            image.getReference(),
            "Platform",
            image.getPlatform(),
            "Size",
            HumanReadableUnitFormatter.bytes(image.getSizeBytes()),
            "PushedAt",
            Instant.ofEpochSecond(image.getPushedAt().getSeconds()),
            "Copies",
            image.getCopies(),
            "KeptFor",
            image.getKeptFor()));
  }

  /** Has no total size, because images share layers. */
  public static String pruned(List<NodeImage> images, boolean dryRun) {
    return (images.isEmpty() ? "" : table(images, COLUMNS))
        + "%s %d %s.\n"
            .formatted(
                dryRun ? "Would remove" : "Removed",
                images.size(),
                images.size() == 1 ? "image" : "images");
  }

  private static JsonNode row(NodeImage image) {
    return ListFormatter.row(
        Map.of(
            "Node", Printable.of(image.getNodeName()),
            "NodeID", image.getNodeId(),
            "Image", Printable.of(name(image)),
            "ID", Printable.of(shortened(image.getId()).replace("sha256:", "")),
            "Size", HumanReadableUnitFormatter.bytes(image.getSizeBytes()),
            "LastUsedAt",
                image.hasLastUsedAt()
                    ? Instant.ofEpochSecond(image.getLastUsedAt().getSeconds())
                    : "",
            "KeptFor", image.getKeptFor()));
  }

  private static String name(NodeImage image) {
    List<String> tags = image.getNamesList().stream().filter(ImageReference::isTagOnly).toList();
    return tags.isEmpty()
        ? image.getNamesList().stream().findFirst().map(ImageFormatter::shortened).orElse("<none>")
        : String.join(", ", tags);
  }

  private static String shortened(String digest) {
    return digest.replaceFirst("(sha256:\\p{XDigit}{12})\\p{XDigit}+$", "$1");
  }
}
