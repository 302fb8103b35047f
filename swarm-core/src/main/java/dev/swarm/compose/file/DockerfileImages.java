package dev.swarm.compose.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.yaml.ComposeDialect;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.VariableInterpolator;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.text.TextDecoder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the images that a Dockerfile starts from, copies from or mounts. */
public final class DockerfileImages {
  private static final Pattern BACKTICK_ESCAPE =
      Pattern.compile("(?i)\\A(?:#.*\\R){0,2}#\\h*escape\\h*=\\h*`");
  private static final Pattern DEFAULT_VALUE = Pattern.compile("\\h(\\w+)=[\"']?([^\\s\"']*)");
  private static final Pattern HEREDOC =
      Pattern.compile(
          "(?i)^(?:ONBUILD\\h+)?(?:RUN|COPY|ADD)\\h(?:.*\\h)?\\d*<<-?\\h*[\"']?([^\\s\"'<]+)");
  private static final SourcePosition NOWHERE = new SourcePosition("Dockerfile", 1, 1, "");

  /** The order of the builds is needed before their platforms are known. */
  private static final List<String> PLATFORMS =
      List.of("amd64", "arm64", "arm/v7", "arm/v6", "riscv64", "ppc64le", "s390x");

  private static final Pattern SOURCE =
      Pattern.compile(
          "(?i)^FROM\\h+(?:--\\S+\\h+)*+(?<base>\\S+)(?:\\h+AS\\h+(?<stage>\\S+))?"
              + "|(?:--|--mount=|,)from=(?<other>[^\\s,]+)");

  private DockerfileImages() {}

  /** Replaces the bytes that are not UTF-8, because Docker accepts comments in any encoding. */
  public static String read(Path file) throws IOException {
    byte[] wellFormed = new String(Files.readAllBytes(file), UTF_8).getBytes(UTF_8);
    return TextDecoder.decode(wellFormed, file.toString());
  }

  /** Returns normalized references, without the Dockerfile's own stages. */
  public static Set<String> of(String dockerfile, Map<String, String> arguments) {
    List<String> instructions = instructions(dockerfile);
    Set<String> images = new HashSet<>();
    for (String platform :
        dockerfile.matches("(?s).*(TARGET|BUILD)(ARCH|OS|PLATFORM|VARIANT).*")
            ? PLATFORMS
            : PLATFORMS.subList(0, 1)) {
      Map<String, String> values = new HashMap<>();
      List<String> parts = List.of((platform + "/").split("/", -1));
      for (String side : List.of("TARGET", "BUILD")) {
        values.putAll(
            Map.of(
                side + "OS",
                "linux",
                side + "PLATFORM",
                "linux/" + platform,
                side + "ARCH",
                parts.get(0),
                side + "VARIANT",
                parts.get(1)));
      }
      values.putAll(arguments);
      images.addAll(of(instructions, values));
    }
    return images;
  }

  /**
   * Whether an instruction has a here-document. A shift in a shell command lacks the closing line.
   */
  public static boolean hasHeredoc(String dockerfile) {
    List<String> instructions = instructions(dockerfile);
    return find(HEREDOC, instructions.stream()).stream()
        .anyMatch(start -> instructions.contains(start.group(1)));
  }

  private static Set<String> of(List<String> instructions, Map<String, String> values) {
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
    try {
      return new VariableInterpolator(
              values, ComposeDialect.PROJECT, (name, position, hasDefault) -> {})
          .scalar(YamlValue.Scalar.text(NOWHERE, text))
          .text();
    } catch (ComposeError unknownOperator) {
      return "";
    }
  }
}
