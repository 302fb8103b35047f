package dev.swarm.cli.client.command.compose;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.compose.Value.Mapping;
import dev.swarm.cli.client.command.spec.Tree;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A stack: its name, and the names of its objects. All objects of a stack carry its label, which is
 * all there is to a stack.
 */
public record Stack(String name) {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_-]*");

  /** The label by which everything of a stack is found. */
  public static final String LABEL = "com.docker.stack.namespace";

  /** The label that keeps a service's image as its file has it. */
  public static final String IMAGE_LABEL = "com.docker.stack.image";

  /**
   * @throws IllegalArgumentException for a name that none of its objects could begin with
   */
  public static Stack named(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "invalid stack name: \"%s\": use letters, digits, - and _, and begin with a letter or digit"
              .formatted(name));
    }
    return new Stack(name);
  }

  /** The name in the cluster of what a file calls {@code inner}. */
  public String scope(String inner) {
    return name + "_" + inner;
  }

  /** The other way round. */
  public String descope(String outer) {
    String prefix = name + "_";
    return outer.startsWith(prefix) ? outer.substring(prefix.length()) : outer;
  }

  /** Under which name a network, volume, secret or config of the file is known. */
  String resolve(String inner, Mapping declared) {
    Optional<String> given = declared.text("name");
    return given.orElseGet(() -> declared.on("external") ? inner : scope(inner));
  }

  /** Sets the labels of something of this stack. */
  void label(ObjectNode node, Map<String, String> labels) {
    ObjectNode all = node.putObject("Labels");
    labels.forEach(all::put);
    all.put(LABEL, name);
  }

  static void setMap(ObjectNode node, String field, Map<String, String> values) {
    Tree.setMap(node, field, values);
  }
}
