package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.docker.ImageReference;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats IDs, times, labels and image names for the client's tables. */
final class TableValueFormatter {
  static final int SHORT_ID = 12;

  private TableValueFormatter() {}

  static String capitalize(String text) {
    return text.isEmpty()
        ? text
        : text.substring(0, 1).toUpperCase(Locale.ROOT)
            + text.substring(1).toLowerCase(Locale.ROOT);
  }

  static String shortId(String id) {
    return id.length() <= SHORT_ID ? id : id.substring(0, SHORT_ID);
  }

  /** Parses an API timestamp; returns the epoch if it is missing or invalid. */
  static Instant time(JsonNode text) {
    try {
      return text.isTextual() ? Instant.parse(text.textValue()) : Instant.EPOCH;
    } catch (DateTimeException e) {
      return Instant.EPOCH;
    }
  }

  /** Formats an API timestamp without its fraction of a second, or returns {@code absent}. */
  static String toSecond(JsonNode text, String absent) {
    long second = time(text).getEpochSecond();
    return second == 0 ? absent : Instant.ofEpochSecond(second).toString();
  }

  static List<String> texts(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(element -> texts.add(element.asText()));
    return texts;
  }

  /** Formats an API timestamp as Docker's inspect pages do. */
  static String timestamp(String time) {
    String plain = time.endsWith("Z") ? time.substring(0, time.length() - 1) : time;
    return plain.replace('T', ' ') + (time.endsWith("Z") ? " +0000 utc" : "");
  }

  /** Formats labels as a sorted list, such as {@code a=1,b=2}. */
  static String labels(JsonNode labels) {
    List<String> pairs = new ArrayList<>();
    labels.properties().forEach(e -> pairs.add(e.getKey() + "=" + e.getValue().asText()));
    pairs.sort(null);
    return String.join(",", pairs);
  }

  /** Formats a relative time, such as {@code 32 seconds ago}. */
  static String ago(Instant then, Instant now) {
    return HumanReadableUnitFormatter.human(Duration.between(then, now)) + " ago";
  }

  /**
   * Shortens an image name: omits the default registry and namespace, and the digest if there is a
   * tag.
   */
  static String image(String image) {
    return ImageReference.parse(image).familiar().shortened().toString();
  }

  /** Returns a task template's image, or its executable if it uses the process runtime. */
  static String image(JsonNode taskSpec, boolean shorten) {
    JsonNode executable = taskSpec.path("ProcessSpec").path("Command").path(0);
    if (executable.isTextual()) {
      return executable.textValue();
    }
    String image = taskSpec.path("ContainerSpec").path("Image").asText();
    return shorten ? image(image) : image;
  }
}
