package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.compose.Value.Kind;
import dev.swarm.cli.client.command.compose.Value.Mapping;
import dev.swarm.cli.client.command.compose.Value.Scalar;
import dev.swarm.cli.client.command.compose.Value.Sequence;
import dev.swarm.cli.client.command.flag.Numbers;
import dev.swarm.cli.config.YamlDocuments;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
final class YamlReader {
  /** Limits the exponential expansion of nested aliases (the "billion laughs" attack). */
  private static final int VALUES_MAX = 200_000;

  /** The paths of values that reach a container or a label as text. */
  private static final Pattern USER_TEXT =
      Pattern.compile("^services\\..*\\.(?:environment|labels)\\.");

  private static final String MERGE = "<<";
  private static final String TAGS = "tag:yaml.org,2002:";

  private final String file;
  private final Notes notes;
  private int values;

  private YamlReader(String file, Notes notes) {
    this.file = file;
    this.notes = notes;
  }

  /**
   * Parses one YAML document.
   *
   * @param file the file name for error messages
   * @throws ComposeError if the YAML is invalid or the document is not a mapping
   */
  static Mapping read(String file, String text, Notes notes) {
    try {
      return new YamlReader(file, notes).document(YamlDocuments.parse(text));
    } catch (YamlDocuments.InvalidYaml e) {
      throw new Place(file, e.line(), e.column(), "").error(String.valueOf(e.getMessage()));
    }
  }

  private Mapping document(Iterable<Node> documents) {
    Iterator<Node> each = documents.iterator();
    if (!each.hasNext()) {
      throw new ComposeError(file + ": the file is empty; it needs at least \"services:\"");
    }
    Value value = value(each.next(), "", 0);
    if (each.hasNext()) {
      throw place(each.next(), "")
          .error(
              "a second document begins here; put each YAML document in its own file and pass each"
                  + " file with -c");
    }
    if (value instanceof Mapping mapping) {
      return mapping;
    }
    throw value
        .place()
        .error("top-level object must be a mapping with \"services:\", not " + value.noun());
  }

  private Value value(Node node, String path, int depth) {
    Place place = place(node, path);
    if (++values > VALUES_MAX || depth > YamlDocuments.DEPTH_MAX) {
      throw place.error("too many or too deeply nested values; do aliases refer to themselves?");
    }
    return switch (node) {
      case ScalarNode scalar -> scalar(scalar, place);
      case SequenceNode sequence -> {
        standard(node, place, Tag.SEQ);
        List<Value> items = new ArrayList<>();
        for (Node item : sequence.getValue()) {
          items.add(value(item, path + "[" + items.size() + "]", depth + 1));
        }
        yield new Sequence(place, items);
      }
      case MappingNode mapping -> {
        standard(node, place, Tag.MAP);
        yield mapping(mapping, place, depth);
      }
      default -> throw place.error("undefined alias");
    };
  }

  private Mapping mapping(MappingNode node, Place place, int depth) {
    Map<String, Value> entries = new LinkedHashMap<>();
    Map<String, Place> keys = new LinkedHashMap<>();
    List<Mapping> merged = new ArrayList<>();
    for (NodeTuple tuple : node.getValue()) {
      if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
        throw place(tuple.getKeyNode(), place.path()).error("a key must be a string");
      }
      Value value = value(tuple.getValueNode(), place.member(key.getValue()).path(), depth + 1);
      Place keyPlace = place(key, place.member(key.getValue()).path());
      if (key.isPlain() && key.getValue().equals(MERGE)) {
        merge(value, merged);
      } else if (entries.put(key.getValue(), value) != null) {
        throw keyPlace.error(
            "this key was already given on line "
                + keys.getOrDefault(key.getValue(), keyPlace).line()
                + "; keep one of them");
      } else {
        keys.put(key.getValue(), keyPlace);
      }
    }
    for (Mapping other : merged) {
      other.entries().forEach(entries::putIfAbsent);
      other.keys().forEach(keys::putIfAbsent);
    }
    return new Mapping(place, entries, keys);
  }

  private static void merge(Value value, List<Mapping> merged) {
    switch (value) {
      case Mapping mapping -> merged.add(mapping);
      case Sequence sequence -> sequence.items().forEach(item -> merge(item, merged));
      case Scalar scalar ->
          throw scalar.place().error("\"<<\" takes a mapping, as in \"<<: *defaults\"");
    }
  }

  private Scalar scalar(ScalarNode node, Place place) {
    String text = node.getValue();
    String tag = node.getTag().getValue();
    Kind kind =
        switch (tag.startsWith(TAGS) ? tag.substring(TAGS.length()) : tag) {
          case "null" -> Kind.NULL;
          case "bool" -> Kind.BOOLEAN;
          case "int" -> Kind.INTEGER;
          case "float" -> Kind.DECIMAL;
          // The library tags ${NAME} as !ENV_VARIABLE. Treat it as text, which is interpolated
          // later.
          case "str", "binary", "timestamp", "!ENV_VARIABLE" -> Kind.TEXT;
          default -> throw place.error("the tag " + tag + " is not supported; remove it");
        };
    return switch (kind) {
      case NULL -> new Scalar(place, kind, "", false);
      case BOOLEAN -> new Scalar(place, kind, text.toLowerCase(java.util.Locale.ROOT), false);
      case INTEGER -> number(place, kind, text, integer(text));
      case DECIMAL ->
          YamlFloats.canonical(text)
              .map(canonical -> number(place, kind, text, canonical))
              .orElseGet(() -> Scalar.text(place, text));
      case TEXT -> new Scalar(place, kind, text, false);
    };
  }

  /** Converts an integer to decimal digits. {@code 0444} is read as octal, as in file modes. */
  private static String integer(String text) {
    try {
      return Long.toString(Numbers.signed(text));
    } catch (IllegalArgumentException e) {
      return text;
    }
  }

  /**
   * Warns if normalizing a number changes a variable or label. Docker does so silently, which
   * corrupts versions, hashes and PINs.
   */
  private Scalar number(Place place, Kind kind, String written, String canonical) {
    if (!written.equals(canonical) && USER_TEXT.matcher(place.path()).find()) {
      notes.warn(
          place.describe(
              "this unquoted value is read as a number, which changes its text (for example, 1.10"
                  + " becomes 1.1); put it in quotes to keep it unchanged"));
    }
    return new Scalar(place, kind, canonical, false);
  }

  private static void standard(Node node, Place place, Tag expected) {
    if (!node.getTag().equals(expected)) {
      throw place.error("the tag " + node.getTag().getValue() + " is not supported; remove it");
    }
  }

  private Place place(Node node, String path) {
    return place(file, node.getStartMark().orElse(null), path);
  }

  private static Place place(String file, @Nullable Mark mark, String path) {
    return mark == null
        ? new Place(file, 1, 1, path)
        : new Place(file, mark.getLine() + 1, mark.getColumn() + 1, path);
  }
}
