package dev.swarm.compose.yaml;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.ScalarType;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import dev.swarm.core.base.text.ProcessText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Substitutes environment variables in a Compose file. Supports {@code $NAME}, {@code ${NAME}}, the
 * escape {@code $$} and the shell operators {@code :-}, {@code :?} and {@code :+}, with or without
 * the colon. Default values are expanded too, unless they contain an invalid {@code $}.
 */
public final class VariableInterpolator {
  private static final Pattern NAME = Pattern.compile("[_a-zA-Z][_a-zA-Z0-9]*");
  private static final Pattern OPERATOR = Pattern.compile(":?[-?+]");
  private static final int DEPTH_MAX = 16;
  private static final int EXPANDED_MAX = 16 << 20;

  /** Is notified of each use of a variable that is not set. */
  public interface UnsetListener {
    void unset(String name, SourcePosition position, boolean hasDefault);

    /**
     * Is notified once the variable has been replaced with nothing or its default.
     *
     * @param isSame whether a value would have had the same result
     */
    default void replaced(String name, SourcePosition position, Predicate<String> isSame) {}

    /** Says where to set a required variable. */
    default String remedy(String name) {
      return "set it in the environment of this command, or in .env";
    }
  }

  private final Map<String, String> variables;
  private final ComposeDialect dialect;
  private final UnsetListener listener;
  private long expanded;

  public VariableInterpolator(
      Map<String, String> variables, ComposeDialect dialect, UnsetListener listener) {
    this.variables = variables;
    this.dialect = dialect;
    this.listener = listener;
  }

  /** Returns an interpolator for a project, which warns about unset variables. */
  public static VariableInterpolator ofProject(
      Map<String, String> variables, ComposeWarnings warnings) {
    return new VariableInterpolator(
        variables,
        ComposeDialect.PROJECT,
        (name, position, hasDefault) -> {
          if (!hasDefault) {
            warnings.warn(
                position.describe(
                    "variable "
                        + name
                        + " is not set, and becomes empty; set it in .env, or write $$ for a dollar"
                        + " sign"));
          }
        });
  }

  private String valueOf(String name, SourcePosition position) {
    if (!variables.containsKey(name)) {
      listener.unset(name, position, false);
      listener.replaced(name, position, String::isEmpty);
    }
    return counted(Objects.requireNonNullElse(ProcessText.variable(variables, name), ""), position);
  }

  private String counted(String value, SourcePosition position) {
    expanded += value.length();
    if (expanded > EXPANDED_MAX) {
      throw position.error("the variables expand to too much text; shorten them");
    }
    return value;
  }

  YamlValue apply(YamlValue yamlValue) {
    if (yamlValue instanceof Sequence sequence) {
      return new Sequence(sequence.position(), sequence.items().stream().map(this::apply).toList());
    }
    return yamlValue instanceof Mapping mapping ? mapping(mapping) : scalar((Scalar) yamlValue);
  }

  public Mapping mapping(Mapping mapping) {
    Map<String, YamlValue> entries = new LinkedHashMap<>();
    mapping.entries().forEach((key, yamlValue) -> entries.put(key, apply(yamlValue)));
    // A key's position gets its value's substitution too, so that an error at the key quotes the
    // value as it was written, and not a password from a variable.
    Map<String, SourcePosition> keys = new LinkedHashMap<>(mapping.keys());
    entries.forEach((key, value) ->
        value
            .position()
            .substitution()
            .ifPresent(each -> keys.put(key, mapping.at(key).with(each))));
    return new Mapping(mapping.position(), entries, keys);
  }

  public Scalar scalar(Scalar scalar) {
    if (scalar.kind() != ScalarType.TEXT || scalar.text().indexOf('$') < 0) {
      return scalar;
    }
    String text = substitute(scalar.text(), scalar.position(), 0);
    SourcePosition position = scalar.position().with(new Substitution(scalar.text(), text));
    return new Scalar(position, ScalarType.TEXT, text, true);
  }

  private String substitute(String text, SourcePosition sourcePosition, int depth) {
    if (depth > DEPTH_MAX) {
      throw sourcePosition.error("${...} variable substitutions are nested too deeply");
    }
    StringBuilder out = new StringBuilder();
    int at = 0;
    while (at < text.length()) {
      char c = text.charAt(at);
      if (c != '$') {
        out.append(c);
        at++;
      } else if (text.startsWith("$$", at)) {
        out.append('$');
        at += 2;
      } else if (text.startsWith("${", at)) {
        int end = closing(text, at, sourcePosition);
        out.append(braced(text.substring(at + 2, end), sourcePosition, depth));
        at = end + 1;
      } else {
        Matcher name = NAME.matcher(text).region(at + 1, text.length());
        if (name.lookingAt()) {
          out.append(valueOf(name.group(), sourcePosition));
          at = name.end();
        } else if (dialect == ComposeDialect.PROJECT) {
          out.append(c);
          at++;
        } else {
          throw invalid(sourcePosition);
        }
      }
    }
    return out.toString();
  }

  /** Returns whether every {@code $} in {@code text} starts a variable or a {@code $$} escape. */
  private boolean isTemplate(String text) {
    for (int at = text.indexOf('$'); at >= 0; at = text.indexOf('$', at)) {
      Matcher name = NAME.matcher(text).region(at + 1, text.length());
      if (text.startsWith("$$", at)) {
        at += 2;
      } else if (text.startsWith("${", at)) {
        int end = end(text, at);
        if (end < 0) {
          return false;
        }
        at = end + 1;
      } else if (name.lookingAt()) {
        at = name.end();
      } else {
        return false;
      }
    }
    return true;
  }

  private int closing(String text, int from, SourcePosition sourcePosition) {
    int end = end(text, from);
    if (end < 0 && dialect == ComposeDialect.PROJECT) {
      // A default such as a password may contain an unmatched "{". Docker Compose then ends the
      // variable at the line's last "}".
      int lineEnd = text.indexOf('\n', from);
      end = text.lastIndexOf('}', lineEnd < 0 ? text.length() : lineEnd);
    }
    if (end < from) {
      throw invalid(sourcePosition);
    }
    return end;
  }

  /** Returns the index of the brace that closes the variable at {@code from}, or -1. */
  private int end(String text, int from) {
    int open = 0;
    for (int at = from + 1; at < text.length(); at++) {
      if (text.charAt(at) == '{'
          && (dialect == ComposeDialect.PROJECT || text.charAt(at - 1) == '$')) {
        open++;
      } else if (text.charAt(at) == '}' && --open == 0) {
        return at;
      }
    }
    return -1;
  }

  private String braced(String inner, SourcePosition sourcePosition, int depth) {
    Matcher name = NAME.matcher(inner);
    if (!name.lookingAt()) {
      throw invalid(sourcePosition);
    }
    String value = ProcessText.variable(variables, name.group());
    if (name.end() == inner.length()) {
      return valueOf(name.group(), sourcePosition);
    }
    Matcher operator = OPERATOR.matcher(inner).region(name.end(), inner.length());
    if (!operator.lookingAt()) {
      throw invalid(sourcePosition);
    }
    String rest = inner.substring(operator.end());
    if (value == null) {
      listener.unset(name.group(), sourcePosition, true);
    }
    // In a stack, a default that is no valid template, such as a password hash with dollar signs,
    // is taken literally.
    Supplier<String> word =
        () ->
            dialect == ComposeDialect.PROJECT || isTemplate(rest)
                ? substitute(rest, sourcePosition, depth + 1)
                : rest;
    String result =
        choose(
            name.group(),
            value == null ? null : counted(value, sourcePosition),
            operator.group(),
            word,
            sourcePosition);
    if (value == null) {
      listener.replaced(
          name.group(),
          sourcePosition,
          other ->
              (other.isEmpty() && operator.group().startsWith(":"))
                  || (other.equals(result) && operator.group().endsWith("-")));
    }
    return result;
  }

  private String choose(
      String name,
      @Nullable String value,
      String operator,
      Supplier<String> word,
      SourcePosition sourcePosition) {
    boolean isSet = value != null && !(operator.startsWith(":") && value.isEmpty());
    return switch (operator.charAt(operator.length() - 1)) {
      case '-' -> isSet && value != null ? value : word.get();
      case '+' -> isSet ? word.get() : "";
      default -> {
        if (!isSet || value == null) {
          throw sourcePosition.error(
              "required variable "
                  + name
                  + " is missing a value"
                  + (word.get().isEmpty() ? "" : ": " + word.get())
                  + "; "
                  + listener.remedy(name));
        }
        yield value;
      }
    };
  }

  /** Does not quote the text, which is often a password with a dollar sign. */
  private static ComposeError invalid(SourcePosition sourcePosition) {
    return sourcePosition.error("invalid interpolation format; write $$ for a dollar sign");
  }
}
