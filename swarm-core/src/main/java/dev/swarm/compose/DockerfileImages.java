package dev.swarm.compose;

import dev.swarm.core.docker.ImageReference;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the images that a Dockerfile starts from, copies from or mounts. */
final class DockerfileImages {
  private static final Pattern BACKTICK_ESCAPE =
      Pattern.compile("(?i)\\A(?:#.*\\R){0,2}#\\h*escape\\h*=\\h*`");
  private static final Pattern DEFAULT_VALUE = Pattern.compile("\\h(\\w+)=[\"']?([^\\s\"']*)");
  private static final Pattern VARIABLE =
      Pattern.compile("\\$(?:(\\w+)|\\{(\\w+)(?::?-([^}]*))?})");
  private static final Pattern SOURCE =
      Pattern.compile(
          "(?i)^FROM\\h+(?:--\\S+\\h+)*+(?<base>\\S+)(?:\\h+AS\\h+(?<stage>\\S+))?"
              + "|(?:--|--mount=|,)from=(?<other>[^\\s,]+)");

  private DockerfileImages() {}

  /** Returns normalized references, without the Dockerfile's own stages. */
  static Set<String> of(String dockerfile, Map<String, String> arguments) {
    List<String> instructions = instructions(dockerfile.replace("\uFEFF", ""));
    Map<String, String> values = new HashMap<>(arguments);
    for (MatchResult argument :
        find(DEFAULT_VALUE, instructions.stream().filter(line -> line.matches("(?i)ARG\\h.*")))) {
      values.putIfAbsent(argument.group(1), expand(argument.group(2), values));
    }
    Set<String> stages = new HashSet<>();
    Set<String> images = new HashSet<>();
    for (MatchResult source : find(SOURCE, instructions.stream())) {
      String written = Objects.requireNonNullElse(source.group("base"), source.group("other"));
      String name = expand(written, values).replace("\"", "");
      if (!stages.contains(name) && ImageReference.flaw(name).isEmpty()) {
        images.add(ImageReference.normalized(name));
      }
      if (source.group("stage") != null) {
        stages.add(source.group("stage").toLowerCase(Locale.ROOT));
      }
    }
    return images;
  }

  /** Removes the comments, and joins continued lines. */
  private static List<String> instructions(String dockerfile) {
    String escape = BACKTICK_ESCAPE.matcher(dockerfile).find() ? "`" : "\\";
    String code =
        dockerfile
            .lines()
            .map(String::stripTrailing)
            .filter(line -> !line.isEmpty() && !line.strip().startsWith("#"))
            .collect(Collectors.joining("\n"));
    return code.replace(escape + "\n", "").lines().map(String::strip).toList();
  }

  private static List<MatchResult> find(Pattern pattern, Stream<String> instructions) {
    return instructions.flatMap(line -> pattern.matcher(line).results()).toList();
  }

  private static String expand(String text, Map<String, String> values) {
    return VARIABLE.matcher(text).replaceAll(use -> Matcher.quoteReplacement(valueOf(use, values)));
  }

  private static String valueOf(MatchResult use, Map<String, String> values) {
    String value = values.getOrDefault(Objects.requireNonNullElse(use.group(1), use.group(2)), "");
    return value.isEmpty() ? Objects.requireNonNullElse(use.group(3), "") : value;
  }
}
