package dev.swarm.compose.file;

import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import dev.swarm.core.model.spec.SocketLabelMistakes;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the label for the read-only socket under the keys that never reach the managers. As a
 * container label, it takes effect, or the managers reject its spelling.
 */
final class ComposeSocketLabels {
  private ComposeSocketLabels() {}

  static Map<String, String> misplaced(Mapping service) {
    Map<String, String> labels = new TreeMap<>();
    service.get("annotations").ifPresent(pairs -> read(pairs, labels));
    if (service.get("build").orElse(null) instanceof Mapping build) {
      build.get("labels").ifPresent(pairs -> read(pairs, labels));
    }
    labels.entrySet().removeIf(one -> !SocketLabelMistakes.resembles(one.getKey(), one.getValue()));
    return labels;
  }

  /**
   * Reads labels from a mapping or from a list of {@code key=value}. Both forms occur, because the
   * schemas do not normalize these keys.
   */
  private static void read(YamlValue pairs, Map<String, String> labels) {
    if (pairs instanceof Mapping mapping) {
      mapping.entries().forEach((key, value) -> labels.put(key, text(value)));
    } else if (pairs instanceof Sequence list) {
      for (YamlValue item : list.items()) {
        String[] parts = text(item).split("=", 2);
        labels.put(parts[0], parts.length == 2 ? parts[1] : "");
      }
    }
  }

  private static String text(YamlValue value) {
    return value instanceof Scalar scalar ? scalar.text() : "";
  }
}
