package dev.swarm.cli.client.command.compose;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.compose.YamlValue.Mapping;
import dev.swarm.cli.client.command.spec.JsonFieldEditor;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A stack's name, used to prefix and label its services, networks and other objects. The swarm
 * stores no stack object, only these labels.
 */
public record StackNamespace(String name) {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_-]*");

  /** The label that identifies the objects of a stack. */
  public static final String LABEL = "com.docker.stack.namespace";

  /** The label that records a service's image as written in the Compose file. */
  public static final String IMAGE_LABEL = "com.docker.stack.image";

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

  /**
   * Returns the name in the swarm of the Compose network, volume, secret or config {@code inner}:
   * its {@code name:} value if set, else {@code inner}, prefixed with the stack's name unless it is
   * external.
   */
  String resolve(String inner, Mapping declared) {
    Optional<String> given = declared.text("name");
    return given.orElseGet(() -> declared.on("external") ? inner : scope(inner));
  }

  /**
   * Sets {@code Labels} in a JSON spec to {@code labels} plus {@code com.docker.stack.namespace}.
   */
  void label(ObjectNode node, Map<String, String> labels) {
    ObjectNode all = node.putObject("Labels");
    labels.forEach(all::put);
    all.put(LABEL, name);
  }

  static void setMap(ObjectNode node, String field, Map<String, String> values) {
    JsonFieldEditor.setMap(node, field, values);
  }
}
