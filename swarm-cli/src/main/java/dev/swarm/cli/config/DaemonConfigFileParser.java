package dev.swarm.cli.config;

import dev.swarm.core.base.text.Nearest;
import dev.swarm.core.base.text.Printable;
import dev.swarm.host.yaml.YamlDocumentParser;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** Parses a daemon configuration file: a YAML mapping from option names to values or lists. */
final class DaemonConfigFileParser {
  private final String name;
  private final List<String> problems;
  private final Map<DaemonOption, DaemonOptionValue> settings = new EnumMap<>(DaemonOption.class);

  private DaemonConfigFileParser(String name, List<String> problems) {
    this.name = name;
    this.problems = problems;
  }

  /**
   * Returns the options that {@code text} sets.
   *
   * @param name the file name for error messages
   * @param problems receives a message for each error; valid options are still read
   */
  static Map<DaemonOption, DaemonOptionValue> read(
      String name, String text, List<String> problems) {
    DaemonConfigFileParser file = new DaemonConfigFileParser(name, problems);
    try {
      file.document(YamlDocumentParser.parse(text).iterator());
    } catch (YamlDocumentParser.InvalidYaml e) {
      problems.add(name + ":" + e.line() + ": " + Printable.of(String.valueOf(e.getMessage())));
    }
    return file.settings;
  }

  private void document(Iterator<Node> documents) {
    if (!documents.hasNext()) {
      return; // only comments
    }
    Node node = documents.next();
    if (node instanceof MappingNode mapping) {
      mapping.getValue().forEach(tuple -> entry("", tuple));
    } else {
      addProblem(node, "expected a mapping of options, one per line, like \"log-level: debug\"");
    }
    if (documents.hasNext()) {
      addProblem(
          documents.next(), "unexpected second YAML document; put all options in one document");
    }
  }

  /**
   * Reads one {@code key: value} pair of the configuration file.
   *
   * @param group the key prefix inside a nested mapping: {@code bootstrap: {expect: 3}} means
   *     {@code bootstrap-expect: 3}
   */
  private void entry(String group, NodeTuple tuple) {
    String key = group + (tuple.getKeyNode() instanceof ScalarNode scalar ? scalar.getValue() : "");
    Optional<DaemonOption> known = DaemonOption.of(key);
    if (known.isEmpty()
        && group.isEmpty()
        && tuple.getValueNode() instanceof MappingNode below
        && DaemonOption.isGroup(key)) {
      below.getValue().forEach(each -> entry(key + "-", each));
      return;
    }
    if (known.isEmpty()) {
      List<String> keys = List.of(DaemonOption.values()).stream().map(DaemonOption::key).toList();
      addProblem(
          tuple.getKeyNode(),
          "unknown option \""
              + Printable.of(key)
              + "\"; the closest match is \""
              + Nearest.to(key, keys)
              + "\"");
      return;
    }
    DaemonOption option = known.get();
    List<String> values = values(option, tuple.getValueNode());
    DaemonOptionValue before =
        settings.put(option, new DaemonOptionValue(values, position(tuple.getKeyNode())));
    if (before != null) {
      addProblem(tuple.getKeyNode(), "\"" + key + "\" was already set at " + before.origin());
    }
  }

  private List<String> values(DaemonOption option, Node node) {
    if (node instanceof ScalarNode scalar && !isNull(node)) {
      return value(option, scalar);
    }
    if (node instanceof SequenceNode sequence && option.isList()) {
      List<String> values = new ArrayList<>();
      for (Node item : sequence.getValue()) {
        if (item instanceof ScalarNode scalar && !isNull(item)) {
          values.addAll(value(option, scalar));
        } else {
          addProblem(item, "\"" + option.key() + "\" must be a string");
        }
      }
      return values;
    }
    addProblem(
        node,
        "\"%s\" requires %s"
                .formatted(option.key(), option.isList() ? "a value or a list" : "a value")
            + "; remove the line to leave it unset");
    return List.of();
  }

  private List<String> value(DaemonOption option, ScalarNode scalar) {
    try {
      return DaemonSettings.values(option, scalar.getValue());
    } catch (IllegalArgumentException e) {
      addProblem(scalar, String.valueOf(e.getMessage()));
      return List.of();
    }
  }

  private static boolean isNull(Node node) {
    return node.getTag().equals(Tag.NULL);
  }

  private void addProblem(Node node, String message) {
    problems.add(position(node) + ": " + message);
  }

  private String position(Node node) {
    return name + ":" + node.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
  }
}
