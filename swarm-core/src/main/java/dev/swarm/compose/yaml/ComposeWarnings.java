package dev.swarm.compose.yaml;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Collects distinct warnings about a Compose file, such as unsupported and deprecated options. Not
 * thread-safe.
 */
public final class ComposeWarnings {
  private final TreeSet<String> unsupported = new TreeSet<>();
  private final TreeMap<String, String> deprecated = new TreeMap<>();
  private final Set<String> warnings = new LinkedHashSet<>();

  private final Map<String, String> differences = new LinkedHashMap<>();
  private final Map<SourcePosition, String> refusals = new HashMap<>();

  /** Records, once for each subject, that a stack reads something unlike Docker Compose. */
  public void differs(String subject, String warning) {
    differences.putIfAbsent(subject, warning + "\n");
  }

  public String difference(String subject) {
    return differences.getOrDefault(subject, "");
  }

  public List<String> differences() {
    return List.copyOf(differences.values());
  }

  public void unsupported(String key) {
    unsupported.add(key);
  }

  /** Drops the warnings about keys that another check handles. */
  public void handled(Set<String> keys) {
    unsupported.removeAll(keys);
    deprecated.keySet().removeAll(keys);
  }

  void deprecated(String key, String reason) {
    deprecated.put(key, reason);
  }

  public void warn(String warning) {
    warnings.add(warning);
  }

  /**
   * Records that an entry asks for a restriction that cannot be applied. Only a deploy that uses
   * the entry fails, so that a later file can override it, and other commands can read the file.
   */
  public void refuse(YamlValue entry, String error) {
    refusals.put(entry.position(), error);
  }

  public Optional<String> refusalAt(SourcePosition position) {
    return Optional.ofNullable(refusals.get(position));
  }

  /** Returns the warnings, each ending in a line feed. */
  public List<String> texts() {
    List<String> texts = new ArrayList<>();
    if (!unsupported.isEmpty()) {
      texts.add("Ignoring unsupported options: " + String.join(", ", unsupported) + "\n\n");
    }
    if (!deprecated.isEmpty()) {
      List<String> lines = new ArrayList<>();
      deprecated.forEach((key, reason) -> lines.add(key + ": " + reason));
      texts.add("Ignoring deprecated options:\n\n" + String.join("\n\n", lines) + "\n\n");
    }
    warnings.forEach(warning -> texts.add(warning + "\n"));
    texts.addAll(differences());
    return texts;
  }
}
