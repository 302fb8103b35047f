package dev.swarm.compose.file;

import dev.swarm.compose.yaml.ComposeDialect;
import dev.swarm.compose.yaml.ComposeWarnings;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.VariableInterpolator;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads env files in Docker Compose's syntax, which has quotes, comments and variables. */
public final class DotEnvReader {
  static final int BYTES_MAX = 1 << 20;

  private static final Pattern SKIPPED = Pattern.compile("(?:[\\s\\h]++|#[^\\n]*+)*+");
  private static final Pattern KEY =
      Pattern.compile(
          "(?:export\\h+)?([\\p{L}\\p{N}_.\\[\\]-]++)\\h*+(?:([=:])[ \\t\\u00A0]*|(?=\\n))");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([abfnrtv$\\\\]|0\\d{0,3})");

  private final String file;
  private final String text;
  private int at;
  private int line = 1;

  private DotEnvReader(String file, String text) {
    this.file = file;
    this.text = text.replaceAll("\\r\\n?", "\n") + "\n";
  }

  /**
   * Adds a file's variables to {@code into}.
   *
   * @param outer the variables that a substitution prefers to those in {@code into}
   */
  public static void read(
      Path file, Map<String, String> outer, Map<String, String> into, ComposeLoader.Shared shared)
      throws IOException {
    shared.envFiles.add(file.toAbsolutePath().normalize());
    new DotEnvReader(file.toString(), shared.inputs.text(file, BYTES_MAX))
        .parse(outer, into, shared.warnings);
  }

  /** Returns the variables in the text of a file, without warnings. */
  static Map<String, String> variables(String file, String text, Map<String, String> outer) {
    Map<String, String> variables = new HashMap<>();
    new DotEnvReader(file, text).parse(outer, variables, new ComposeWarnings());
    return variables;
  }

  /**
   * Returns {@code outer} over the variables of the files, or else of the folder's {@code .env}.
   */
  public static Map<String, String> environment(
      List<Path> files, Path folder, Map<String, String> outer, ComposeLoader.Shared shared)
      throws IOException {
    Path standard = folder.resolve(".env");
    Map<String, String> all = new HashMap<>();
    for (Path file :
        files.isEmpty() && Files.exists(standard) && !Files.isDirectory(standard)
            ? List.of(standard)
            : files) {
      read(file, outer, all, shared);
    }
    all.putAll(outer);
    return all;
  }

  private void parse(
      Map<String, String> outer, Map<String, String> into, ComposeWarnings warnings) {
    Map<String, String> visible = new HashMap<>(into);
    visible.putAll(outer);
    VariableInterpolator interpolator =
        new VariableInterpolator(
            visible,
            ComposeDialect.PROJECT,
            (_, position, hasDefault) -> {
              // The variable's name may be the rest of a password with a dollar sign.
              if (!hasDefault) {
                warnings.warn(
                    position.describe(
                        "the value refers to a variable that is not set, and becomes empty; set"
                            + " that variable, or put the value in single quotes to keep its dollar"
                            + " sign"));
              }
            });
    long size = 0;
    while (take(SKIPPED).isPresent() && at < text.length()) {
      SourcePosition position = new SourcePosition(file, line, 1, "");
      MatchResult key =
          take(KEY)
              .orElseThrow(() ->
                  position.error(
                      "invalid variable name: write NAME=value, or start a comment with #"));
      String name = key.group(1);
      String value =
          key.group(2) == null
              ? visible.get(name)
              : interpolator.scalar(Scalar.text(position, template(position))).text();
      if (value != null) {
        size += value.length();
        if (size > 2L * BYTES_MAX) {
          throw position.error("the variables expand to too much text; shorten them");
        }
        into.put(name, value);
        visible.put(name, outer.getOrDefault(name, value));
      }
    }
  }

  private Optional<MatchResult> take(Pattern pattern) {
    Matcher matcher = pattern.matcher(text).region(at, text.length());
    if (!matcher.lookingAt()) {
      return Optional.empty();
    }
    advanceTo(matcher.end());
    return Optional.of(matcher);
  }

  private String advanceTo(int end) {
    String passed = text.substring(at, end);
    line += (int) passed.chars().filter(c -> c == '\n').count();
    at = end;
    return passed;
  }

  /** Reads a value, in which a literal dollar sign is doubled. */
  private String template(SourcePosition position) {
    char quote = text.charAt(at);
    if (quote != '"' && quote != '\'') {
      return advanceTo(text.indexOf('\n', at)).split(" #", 2)[0].replaceFirst("(?<!\\h)\\h++$", "");
    }
    int end = at + 1;
    while (end < text.length() && text.charAt(end) != quote) {
      end += text.charAt(end) == '\\' ? 2 : 1;
    }
    if (end >= text.length()) {
      throw position.error("the quoted value does not end: add the closing " + quote);
    }
    String inner = advanceTo(end).substring(1).replace("\\" + quote, String.valueOf(quote));
    at++;
    return quote == '\''
        ? inner.replace("$", "$$")
        : ESCAPE
            .matcher(inner)
            .replaceAll(
                match -> Matcher.quoteReplacement(unescape(match.group(1)).replace("$", "$$")));
  }

  private static String unescape(String code) {
    return switch (code) {
      case "$" -> code;
      case "a" -> "\007";
      case "v" -> "\013";
      default -> {
        // Docker Compose also drops the zero of an invalid octal escape.
        String escape = "\\" + code.replaceFirst("^0", "");
        yield code.matches("\\D|0[0-3][0-7]{2}") ? escape.translateEscapes() : escape;
      }
    };
  }
}
