package dev.swarm.core.operation.deploy;

import dev.swarm.core.model.spec.StackLabel;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** A stack's name, used to prefix and label its services, networks and other objects. */
public record StackNamespace(String name) {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_-]*");

  /** The label that identifies the objects of a stack. */
  public static final String LABEL = StackLabel.KEY;

  /** The label that records a service's image as written in the Compose file. */
  public static final String IMAGE_LABEL = StackLabel.IMAGE;

  /**
   * Validates a stack name.
   *
   * @throws IllegalArgumentException if the name is not a valid prefix for object names
   */
  public static StackNamespace named(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "invalid stack name: \"%s\": use letters, digits, - and _, and begin with a letter or digit"
              .formatted(name));
    }
    return new StackNamespace(name);
  }

  /**
   * Prefixes a name with the stack's name: {@code web} in stack {@code shop} becomes {@code
   * shop_web}.
   */
  public String scope(String inner) {
    return name + "_" + inner;
  }

  /** Removes the stack's prefix from an object name, if it has one. */
  public String descope(String outer) {
    String prefix = name + "_";
    return outer.startsWith(prefix) ? outer.substring(prefix.length()) : outer;
  }

  /** Returns {@code labels} with the label that names this stack. */
  public Map<String, String> labelled(Map<String, String> labels) {
    Map<String, String> all = new LinkedHashMap<>(labels);
    all.put(LABEL, name);
    return all;
  }
}
