package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.text.Printable;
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
  public static String table(JsonNode images, String format) {
    return new ListFormatter(COLUMNS + "\t{{.KeptFor}}", HEADERS)
        .render(format, images.valueStream().map(ImageFormatter::row).toList());
  }

  /**
   * Like {@link #table}, for pushed images. A version that its name no longer means has a digest.
   */
  public static String pushed(JsonNode images, String format) {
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
        .render(format, images.valueStream().map(ImageFormatter::pushedRow).toList());
  }

  private static JsonNode pushedRow(JsonNode image) {
    String reference = image.path("Reference").asText();
    return ListFormatter.row(
        Map.of(
            "Stack",
            image.path("Stack").asText(),
            "Image",
            image.path("Current").asBoolean()
                ? ImageReference.parse(reference).shortened().toString()
                : shortened(reference),
            "Reference",
            reference,
            "Platform",
            image.path("Platform").asText(),
            "Size",
            HumanReadableUnitFormatter.bytes(image.path("SizeBytes").asLong()),
            "PushedAt",
            TableValueFormatter.toSecond(image.path("PushedAt"), ""),
            "Copies",
            image.path("Copies").asInt(),
            "KeptFor",
            image.path("KeptFor").asText()));
  }

  /** Has no total size, because images share layers. */
  public static String pruned(JsonNode images, boolean dryRun) {
    return (images.isEmpty() ? "" : table(images, COLUMNS))
        + "%s %d %s.\n"
            .formatted(
                dryRun ? "Would remove" : "Removed",
                images.size(),
                images.size() == 1 ? "image" : "images");
  }

  private static JsonNode row(JsonNode image) {
    return ListFormatter.row(
        Map.of(
            "Node", Printable.of(image.path("NodeName").asText()),
            "NodeID", image.path("NodeID").asText(),
            "Image", Printable.of(name(TableValueFormatter.texts(image.path("Names")))),
            "ID", Printable.of(shortened(image.path("ID").asText()).replace("sha256:", "")),
            "Size", HumanReadableUnitFormatter.bytes(image.path("SizeBytes").asLong()),
            "LastUsedAt", TableValueFormatter.toSecond(image.path("LastUsedAt"), ""),
            "KeptFor", image.path("KeptFor").asText()));
  }

  private static String name(List<String> names) {
    List<String> tags = names.stream().filter(ImageReference::isTagOnly).toList();
    return tags.isEmpty()
        ? names.stream().findFirst().map(ImageFormatter::shortened).orElse("<none>")
        : String.join(", ", tags);
  }

  private static String shortened(String digest) {
    return digest.replaceFirst("(sha256:\\p{XDigit}{12})\\p{XDigit}+$", "$1");
  }
}
