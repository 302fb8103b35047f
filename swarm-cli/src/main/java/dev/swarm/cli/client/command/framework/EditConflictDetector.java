package dev.swarm.cli.client.command.framework;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Detects conflicts between two concurrent edits of a spec, as in a three-way merge. */
final class EditConflictDetector {
  /** The spec's forced-update counter. Concurrent changes to it are not a conflict. */
  private static final String FORCE = "ForceUpdate";

  private EditConflictDetector() {}

  /**
   * Returns the path of the first field that both edits changed to different values. A list counts
   * as one field. Ignores the {@code ForceUpdate} counter.
   *
   * @param before the spec that both edits started from
   */
  static Optional<String> first(JsonNode before, JsonNode edited, JsonNode concurrent) {
    return first("", before, edited, concurrent);
  }

  private static Optional<String> first(
      String path, JsonNode before, JsonNode edited, JsonNode concurrent) {
    if (edited.equals(before) || concurrent.equals(before) || edited.equals(concurrent)) {
      return Optional.empty();
    }
    boolean removed = edited instanceof MissingNode && !(before instanceof MissingNode);
    if (removed || !isMap(before) || !isMap(edited) || !isMap(concurrent)) {
      return Optional.of(path);
    }
    Set<String> names = new TreeSet<>();
    edited.fieldNames().forEachRemaining(names::add);
    before.fieldNames().forEachRemaining(names::add);
    names.remove(FORCE);
    for (String name : names) {
      Optional<String> clash =
          first(
              path.isEmpty() ? name : path + "." + name,
              before.path(name),
              edited.path(name),
              concurrent.path(name));
      if (clash.isPresent()) {
        return clash;
      }
    }
    return Optional.empty();
  }

  private static boolean isMap(JsonNode node) {
    return node.isObject() || node instanceof MissingNode;
  }
}
