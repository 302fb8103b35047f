package dev.swarm.compose.yaml;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.ScalarType;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.host.yaml.YamlDocumentParser;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Parses a Compose file's YAML into values with positions. Resolves anchors, aliases and merge
 * keys.
 */
public final class YamlReader {
  /** Limits the exponential expansion of nested aliases (the "billion laughs" attack). */
  private static final int VALUES_MAX = 200_000;

  private static final int CHARACTERS_MAX = 16 << 20;
  private static final int DOCUMENTS_MAX = 32;

  /** Matches the YAML paths of a service's environment variables and labels. */
  private static final Pattern USER_TEXT =
      Pattern.compile("^services\\..*\\.(?:environment|labels)\\.");

  private static final String MERGE = "<<";
  private static final String TAGS = "tag:yaml.org,2002:";

  private final String file;
  private final ComposeWarnings composeWarnings;
  private final Optional<Set<String>> replaced;
  private int values;
  private long characters;

  private YamlReader(String file, ComposeWarnings composeWarnings, Optional<Set<String>> replaced) {
    this.replaced = replaced;
    this.file = file;
    this.composeWarnings = composeWarnings;
  }

  /** A YAML document, and the paths that it replaces instead of merging. */
  public record Document(Mapping tree, Set<String> replaced) {}

  /**
   * Parses a file's documents. Only a project's file can have several, and the tags {@code !reset}
   * and {@code !override}.
   *
   * @param file the file name for error messages
   * @throws ComposeError if the YAML is invalid or a document is not a mapping
   */
  public static List<Document> read(
      String file, String text, ComposeWarnings composeWarnings, ComposeDialect dialect) {
    Optional<Set<String>> replaced =
        dialect == ComposeDialect.PROJECT ? Optional.of(new HashSet<>()) : Optional.empty();
    try {
      return new YamlReader(file, composeWarnings, replaced)
          .documents(YamlDocumentParser.parse(text));
    } catch (YamlDocumentParser.InvalidYaml e) {
      throw new SourcePosition(file, e.line(), e.column(), "")
          .error(String.valueOf(e.getMessage()));
    }
  }

  private List<Document> documents(Iterable<Node> nodes) {
    List<Document> documents = new ArrayList<>();
    for (Node node : nodes) {
      if (replaced.isEmpty() && !documents.isEmpty()) {
        throw position(node, "")
            .error(
                "a second document begins here; put each YAML document in its own file and pass"
                    + " each file with -c");
      }
      if (documents.size() == DOCUMENTS_MAX) {
        throw position(node, "")
            .error("the file has over %d documents; merge some".formatted(DOCUMENTS_MAX));
      }
      documents.add(document(node));
    }
    if (documents.isEmpty()) {
      throw new ComposeError(file + ": the file is empty; it needs at least \"services:\"");
    }
    return documents;
  }

  private Document document(Node node) {
    replaced.ifPresent(Set::clear);
    YamlValue yamlValue = value(node, "", 0);
    if (yamlValue instanceof Mapping mapping) {
      return new Document(mapping, Set.copyOf(replaced.orElse(Set.of())));
    }
    throw yamlValue
        .position()
        .error(
            "top-level object must be a mapping with \"services:\", not " + yamlValue.typeName());
  }

  private YamlValue value(Node node, String path, int depth) {
    SourcePosition sourcePosition = position(node, path);
    if (++values > VALUES_MAX || depth > YamlDocumentParser.DEPTH_MAX) {
      throw sourcePosition.error(
          "the Compose file has too many or too deeply nested values; check for a YAML"
              + " alias that refers to itself");
    }
    // Not a switch on types: the JVM takes 20 ms to generate the first one, on every deploy.
    if (node instanceof ScalarNode scalar) {
      characters += scalar.getValue().length();
      if (characters > CHARACTERS_MAX) {
        throw sourcePosition.error("the YAML aliases expand to too much text; use fewer of them");
      }
      return scalar(scalar, sourcePosition);
    }
    if (node instanceof MappingNode mapping) {
      standard(node, sourcePosition, Tag.MAP);
      return mapping(mapping, sourcePosition, depth);
    }
    if (!(node instanceof SequenceNode sequence)) {
      throw sourcePosition.error("undefined alias");
    }
    standard(node, sourcePosition, Tag.SEQ);
    List<YamlValue> items = new ArrayList<>();
    for (Node item : sequence.getValue()) {
      items.add(value(item, path + "[" + items.size() + "]", depth + 1));
    }
    return new Sequence(sourcePosition, items);
  }

  private Mapping mapping(MappingNode node, SourcePosition sourcePosition, int depth) {
    Map<String, YamlValue> entries = new LinkedHashMap<>();
    Map<String, SourcePosition> keys = new LinkedHashMap<>();
    List<Mapping> merged = new ArrayList<>();
    for (NodeTuple tuple : node.getValue()) {
      if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
        throw position(tuple.getKeyNode(), sourcePosition.path())
            .error("a YAML mapping key must be a string");
      }
      // A null command restores the image's default.
      boolean cleared =
          replaced.isPresent()
              && tuple.getValueNode().getTag().equals(Tag.NULL)
              && key.getValue().matches("command|entrypoint");
      if (cleared || replaces(tuple.getValueNode())) {
        replaced
            .orElseThrow()
            .add(sourcePosition.member(key.getValue()).path().replaceAll("\\.<<(\\[\\d+])?", ""));
        if (tuple.getValueNode().getTag().getValue().equals("!reset")) {
          continue;
        }
      }
      YamlValue yamlValue =
          value(tuple.getValueNode(), sourcePosition.member(key.getValue()).path(), depth + 1);
      SourcePosition keyPosition = position(key, sourcePosition.member(key.getValue()).path());
      if (key.isPlain() && key.getValue().equals(MERGE)) {
        merge(yamlValue, merged);
      } else if (entries.put(key.getValue(), yamlValue) != null) {
        throw keyPosition.error(
            "this key was already given on line "
                + keys.getOrDefault(key.getValue(), keyPosition).line()
                + "; keep one of them");
      } else {
        keys.put(key.getValue(), keyPosition);
      }
    }
    for (Mapping other : merged) {
      other.entries().forEach(entries::putIfAbsent);
      other.keys().forEach(keys::putIfAbsent);
    }
    return new Mapping(sourcePosition, entries, keys);
  }

  private static void merge(YamlValue yamlValue, List<Mapping> merged) {
    switch (yamlValue) {
      case Mapping mapping -> merged.add(mapping);
      case Sequence sequence -> sequence.items().forEach(item -> merge(item, merged));
      case Scalar scalar ->
          throw scalar.position().error("\"<<\" takes a mapping, as in \"<<: *defaults\"");
    }
  }

  private Scalar scalar(ScalarNode node, SourcePosition sourcePosition) {
    String text = node.getValue();
    String tag = replaces(node) ? "str" : node.getTag().getValue();
    ScalarType scalarType =
        switch (tag.startsWith(TAGS) ? tag.substring(TAGS.length()) : tag) {
          case "null" -> ScalarType.NULL;
          case "bool" -> ScalarType.BOOLEAN;
          case "int" -> ScalarType.INTEGER;
          case "float" -> ScalarType.DECIMAL;
          // The library tags ${NAME} as !ENV_VARIABLE. Treat it as text, which is interpolated
          // later.
          case "str", "binary", "timestamp", "!ENV_VARIABLE" -> ScalarType.TEXT;
          default -> throw sourcePosition.error("the tag " + tag + " is not supported; remove it");
        };
    return switch (scalarType) {
      case NULL -> new Scalar(sourcePosition, scalarType, "", false);
      case BOOLEAN ->
          new Scalar(sourcePosition, scalarType, text.toLowerCase(java.util.Locale.ROOT), false);
      case INTEGER -> number(sourcePosition, scalarType, text, integer(text));
      case DECIMAL ->
          YamlFloatNormalizer.canonical(text)
              .map(canonical -> number(sourcePosition, scalarType, text, canonical))
              .orElseGet(() -> Scalar.text(sourcePosition, text));
      case TEXT -> new Scalar(sourcePosition, scalarType, text, false);
    };
  }

  /** Converts an integer to decimal digits. {@code 0444} is read as octal, as in file modes. */
  private static String integer(String text) {
    try {
      return Long.toString(NumberParser.signed(text));
    } catch (IllegalArgumentException e) {
      return text;
    }
  }

  /**
   * Creates a numeric scalar. Warns if normalization changes an environment variable or label, such
   * as 1.10 to 1.1.
   */
  private Scalar number(
      SourcePosition sourcePosition, ScalarType scalarType, String written, String canonical) {
    if (!written.equals(canonical) && USER_TEXT.matcher(sourcePosition.path()).find()) {
      composeWarnings.warn(
          sourcePosition.describe(
              "this unquoted value is read as a number, which changes its text (for example, 1.10"
                  + " becomes 1.1); put it in quotes to keep it unchanged"));
    }
    return new Scalar(sourcePosition, scalarType, canonical, false);
  }

  private boolean replaces(Node node) {
    return replaced.isPresent() && Set.of("!reset", "!override").contains(node.getTag().getValue());
  }

  private void standard(Node node, SourcePosition sourcePosition, Tag expected) {
    if (!node.getTag().equals(expected) && !replaces(node)) {
      throw sourcePosition.error(
          "the tag " + node.getTag().getValue() + " is not supported; remove it");
    }
  }

  private SourcePosition position(Node node, String path) {
    return position(file, node.getStartMark().orElse(null), path);
  }

  private static SourcePosition position(String file, @Nullable Mark mark, String path) {
    return mark == null
        ? new SourcePosition(file, 1, 1, path)
        : new SourcePosition(file, mark.getLine() + 1, mark.getColumn() + 1, path);
  }
}
