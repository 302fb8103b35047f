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

/** Finds the images that a Dockerfile starts from, copies from or mounts. */
final class DockerfileImages {
  private static final Pattern DEFAULT_VALUE =
      Pattern.compile("(?im)^\\h*ARG\\h+(\\w+)=[\"']?([^\\s\"']*)");
  private static final Pattern VARIABLE =
      Pattern.compile("\\$(?:(\\w+)|\\{(\\w+)(?::?-([^}]*))?})");
  private static final Pattern SOURCE =
      Pattern.compile(
          "(?i)^FROM\\h+(?:--\\S+\\h+)*+(?<base>\\S+)(?:\\h+AS\\h+(?<stage>\\S+))?"
              + "|(?:--|--mount=|,)from=(?<other>[^\\s,]+)");

  private DockerfileImages() {}

  /** Returns normalized references, without the Dockerfile's own stages. */
  static Set<String> of(String dockerfile, Map<String, String> arguments) {
    Map<String, String> values = new HashMap<>(arguments);
    for (MatchResult argument : DEFAULT_VALUE.matcher(dockerfile).results().toList()) {
      values.putIfAbsent(argument.group(1), expand(argument.group(2), values));
    }
    Set<String> stages = new HashSet<>();
    Set<String> images = new HashSet<>();
    for (MatchResult source : sources(dockerfile)) {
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

  private static List<MatchResult> sources(String dockerfile) {
    return dockerfile
        .replace("\uFEFF", "")
        .lines()
        .map(String::strip)
        .filter(line -> !line.startsWith("#"))
        .flatMap(line -> SOURCE.matcher(line).results())
        .toList();
  }

  private static String expand(String text, Map<String, String> values) {
    return VARIABLE.matcher(text).replaceAll(use -> Matcher.quoteReplacement(valueOf(use, values)));
  }

  private static String valueOf(MatchResult use, Map<String, String> values) {
    String value = values.getOrDefault(Objects.requireNonNullElse(use.group(1), use.group(2)), "");
    return value.isEmpty() ? Objects.requireNonNullElse(use.group(3), "") : value;
  }
}
