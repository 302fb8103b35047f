package dev.swarm.compose.yaml;

import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.ScalarType;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import dev.swarm.core.base.text.ComposeWords;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.TextSplitter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Provides validators for the common value types in Compose files, such as strings, durations,
 * sizes and lists.
 */
public final class ComposeValueSchemas {
  /** A string. A number is converted to a string. */
  public static final ComposeSchema TEXT = (yamlValue, composeWarnings) -> text(yamlValue);

  public static final ComposeSchema BOOLEAN = (yamlValue, composeWarnings) -> bool(yamlValue);
  public static final ComposeSchema INTEGER = (yamlValue, composeWarnings) -> integer(yamlValue);

  public static final ComposeSchema RATIO = checked(NumberParser::ratio);

  /** A duration such as {@code 1m30s}. */
  public static final ComposeSchema DURATION = checked(ComposeValueSchemas::duration);

  /** A size such as {@code 64M}, or a number of bytes. */
  public static final ComposeSchema BYTES = checked(NumberParser::bytes);

  public static final ComposeSchema CPUS = checked(NumberParser::nanoCpus);

  public static final ComposeSchema TEXTS = list(TEXT);
  public static final ComposeSchema TEXT_OR_TEXTS = oneOr(TEXTS);

  /** A list, or one string of shell words. */
  public static final ComposeSchema COMMAND = command(ComposeValueSchemas::stackWords);

  /** Like {@link #COMMAND}, with Docker Compose's rules for a string. */
  public static final ComposeSchema PROJECT_COMMAND = command(ComposeValueSchemas::projectWords);

  /** A mapping, or a list of {@code key=value}. A missing value becomes an empty string. */
  public static final ComposeSchema LABELS = pairs(false);

  /** A mapping, or a list of {@code key=value}. A missing value stays null. */
  public static final ComposeSchema VARIABLES = pairs(true);

  public static final ComposeSchema OPTIONS = map(ComposeValueSchemas::option);

  private ComposeValueSchemas() {}

  private static Scalar text(YamlValue yamlValue) {
    if (yamlValue instanceof Scalar scalar
        && scalar.kind() != ScalarType.BOOLEAN
        && scalar.kind() != ScalarType.NULL) {
      return new Scalar(scalar.position(), ScalarType.TEXT, scalar.text(), scalar.substituted());
    }
    boolean bool = yamlValue instanceof Scalar scalar && scalar.kind() == ScalarType.BOOLEAN;
    throw yamlValue
        .position()
        .error(
            "must be a string, not " + yamlValue.typeName() + (bool ? "; put it in quotes" : ""));
  }

  private static YamlValue option(YamlValue yamlValue, ComposeWarnings composeWarnings) {
    return YamlValue.isNull(yamlValue) ? Scalar.text(yamlValue.position(), "") : word(yamlValue);
  }

  private static Scalar word(YamlValue yamlValue) {
    return yamlValue instanceof Scalar scalar && scalar.kind() == ScalarType.BOOLEAN
        ? Scalar.text(scalar.position(), scalar.text())
        : text(yamlValue);
  }

  private static Scalar bool(YamlValue yamlValue) {
    if (yamlValue instanceof Scalar scalar) {
      if (scalar.kind() == ScalarType.BOOLEAN) {
        return scalar;
      }
      String word = scalar.text().toLowerCase(Locale.ROOT);
      if (scalar.kind() == ScalarType.TEXT) {
        return switch (word) {
          case "y", "yes", "true", "on" ->
              new Scalar(scalar.position(), ScalarType.BOOLEAN, "true", false);
          case "n", "no", "false", "off" ->
              new Scalar(scalar.position(), ScalarType.BOOLEAN, "false", false);
          default ->
              throw scalar.position().error("\"" + scalar.text() + "\" must be true or false");
        };
      }
    }
    throw yamlValue.position().error("must be true or false, not " + yamlValue.typeName());
  }

  /** Reads an integer. Quoted digits are accepted, and are octal if they start with 0. */
  private static Scalar integer(YamlValue yamlValue) {
    if (yamlValue instanceof Scalar scalar) {
      if (scalar.kind() == ScalarType.INTEGER && scalar.text().matches("-?\\d{1,18}")) {
        return new Scalar(scalar.position(), ScalarType.INTEGER, scalar.text(), false);
      }
      if (scalar.kind() == ScalarType.TEXT && scalar.text().matches("-?\\d{1,18}")) {
        return Scalar.integer(scalar.position(), number(scalar));
      }
      if (scalar.kind() == ScalarType.TEXT) {
        throw scalar.position().error("\"" + scalar.text() + "\" must be a whole number");
      }
    }
    throw yamlValue.position().error("must be a whole number, not " + yamlValue.typeName());
  }

  private static long number(Scalar scalar) {
    try {
      return NumberParser.signed(scalar.text());
    } catch (IllegalArgumentException e) {
      throw scalar.position().error("\"" + scalar.text() + "\" must be a whole number");
    }
  }

  private static void duration(String text) {
    DurationParser.parseNanos(text);
  }

  /**
   * Returns a schema that accepts a string unless {@code reader} throws {@link
   * IllegalArgumentException} for it.
   */
  public static ComposeSchema checked(Consumer<String> reader) {
    return (yamlValue, composeWarnings) -> {
      Scalar scalar = text(yamlValue);
      try {
        reader.accept(scalar.text());
      } catch (InvalidValueException e) {
        throw scalar.position().error("must be " + e.getMessage());
      } catch (IllegalArgumentException e) {
        throw scalar.position().error(String.valueOf(e.getMessage()));
      }
      return scalar;
    };
  }

  public static ComposeSchema oneOf(String... words) {
    List<String> all = List.of(words);
    return (yamlValue, composeWarnings) -> {
      Scalar scalar = text(yamlValue);
      if (!all.contains(scalar.text())) {
        throw scalar
            .position()
            .error("\"" + scalar.text() + "\" must be one of " + String.join(", ", all));
      }
      return scalar;
    };
  }

  public static ComposeSchema list(ComposeSchema item) {
    return (yamlValue, composeWarnings) -> {
      if (!(yamlValue instanceof Sequence sequence)) {
        throw yamlValue.position().error("must be a list, not " + yamlValue.typeName());
      }
      List<YamlValue> items = new ArrayList<>();
      sequence.items().forEach(each -> items.add(item.read(each, composeWarnings)));
      return new Sequence(sequence.position(), items);
    };
  }

  /** Wraps a list schema so that a single scalar counts as a list of one. */
  public static ComposeSchema oneOr(ComposeSchema list) {
    return (yamlValue, composeWarnings) ->
        list.read(
            yamlValue instanceof Scalar
                ? new Sequence(yamlValue.position(), List.of(yamlValue))
                : yamlValue,
            composeWarnings);
  }

  public static ComposeSchema map(ComposeSchema entry) {
    return (yamlValue, composeWarnings) -> {
      if (YamlValue.isNull(yamlValue)) {
        return Mapping.empty(yamlValue.position());
      }
      if (!(yamlValue instanceof Mapping mapping)) {
        throw yamlValue.position().error("must be a mapping, not " + yamlValue.typeName());
      }
      Map<String, YamlValue> entries = new LinkedHashMap<>();
      mapping.entries().forEach((key, each) -> entries.put(key, entry.read(each, composeWarnings)));
      return new Mapping(mapping.position(), entries, mapping.keys());
    };
  }

  private static ComposeSchema command(BiFunction<Scalar, ComposeWarnings, List<String>> splitter) {
    return (yamlValue, composeWarnings) -> {
      if (!(yamlValue instanceof Scalar)) {
        return TEXTS.read(yamlValue, composeWarnings);
      }
      Scalar line = text(yamlValue);
      try {
        List<YamlValue> words = new ArrayList<>();
        splitter
            .apply(line, composeWarnings)
            .forEach(word -> words.add(Scalar.text(line.position(), word)));
        return new Sequence(line.position(), words);
      } catch (IllegalArgumentException e) {
        throw line.position().error(String.valueOf(e.getMessage()));
      }
    };
  }

  /** Drops comments, as {@code docker stack deploy} does. */
  private static List<String> stackWords(Scalar line, ComposeWarnings warnings) {
    List<String> words = TextSplitter.shell(line.text());
    if (countHashes(String.join("", words)) < countHashes(line.text())) {
      warnings.differs(
          line.position().toString(),
          line.position()
              .describe(
                  "a stack ignores a word that begins with # and the rest of its line; quote the"
                      + " word, or use 'swarm compose up'"));
    }
    return words;
  }

  private static long countHashes(String text) {
    return text.chars().filter(c -> c == '#').count();
  }

  private static List<String> projectWords(Scalar line, ComposeWarnings warnings) {
    ComposeWords command = new ComposeWords(line.text());
    if (command.isTruncated()) {
      warnings.warn(
          line.position()
              .describe(
                  "the command ends at its first unquoted ; & | < or >, as in Docker Compose; quote"
                      + " the character, or use sh -c"));
    }
    return command.words();
  }

  private static ComposeSchema pairs(boolean allowNone) {
    ComposeSchema entry =
        (yamlValue, composeWarnings) -> {
          if (!YamlValue.isNull(yamlValue)) {
            return word(yamlValue);
          }
          return allowNone ? (Scalar) yamlValue : Scalar.text(yamlValue.position(), "");
        };
    ComposeSchema mapping = map(entry);
    return (yamlValue, composeWarnings) ->
        mapping.read(
            yamlValue instanceof Sequence list ? asMapping(list) : yamlValue, composeWarnings);
  }

  private static Mapping asMapping(Sequence list) {
    Map<String, YamlValue> entries = new LinkedHashMap<>();
    Map<String, SourcePosition> keys = new LinkedHashMap<>();
    for (YamlValue item : list.items()) {
      TextSplitter.Pair pair = TextSplitter.pair(text(item).text());
      ScalarType scalarType = pair.hasValue() ? ScalarType.TEXT : ScalarType.NULL;
      entries.put(pair.key(), new Scalar(item.position(), scalarType, pair.value(), false));
      keys.put(pair.key(), item.position());
    }
    return new Mapping(list.position(), entries, keys);
  }
}
