package dev.swarm.compose.file;

import dev.swarm.compose.yaml.ComposeWarnings;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.VariableInterpolator;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.host.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Warns when a stack reads a file differently than Docker Compose. No warning quotes a value. */
final class StackDifferences implements VariableInterpolator.UnsetListener {
  private static final Pattern DECORATED =
      Pattern.compile("\\s*([^#=\\s]+)=(?:([\"'].*)|(.* #.*)|\\s.*|.*\\s)");

  private static final Pattern BARE_NAME = Pattern.compile("\\s*\\w+");

  private final ComposeWarnings warnings;
  private final UnreadDotEnv dotEnv;
  private final List<UnreadDotEnv.Use> unread;

  StackDifferences(Path folder, Map<String, String> variables, ComposeLoader.Shared shared) {
    warnings = shared.warnings;
    unread = shared.unreadVariables;
    dotEnv = new UnreadDotEnv(folder, variables);
  }

  @Override
  public void unset(String name, SourcePosition position, boolean hasDefault) {
    if (!hasDefault && !dotEnv.sets(name)) {
      warnings.differs(
          name,
          position.describe(
              "variable "
                  + name
                  + " is not set, and becomes empty; export it, or put it in .env and use 'swarm"
                  + " compose up'"));
    }
  }

  @Override
  public void replaced(String name, SourcePosition position, Predicate<String> isSame) {
    Optional<UnreadDotEnv.Use> use = dotEnv.use(name, position, isSame);
    use.ifPresent(unread::add);
    if (use.isPresent() && dotEnv.sets(name)) {
      warnings.differs(
          name,
          position.describe(
              "variable " + name + " is not set; a stack does not read its value in .env"));
    }
  }

  @Override
  public String remedy(String name) {
    return dotEnv.sets(name) ? dotEnv.remedy() : "set it in the environment of this command";
  }

  /** Checks a service whose paths are as written. */
  void check(Mapping service, Path folder, Map<String, String> variables) {
    service
        .child("environment")
        .entries()
        .forEach((name, value) -> {
          if (YamlValue.isNull(value) && !variables.containsKey(name)) {
            replaced(name, value.position(), String::isEmpty);
          }
        });
    for (Mapping file : service.mappings("env_file")) {
      Scalar name = file.scalar("path").orElseThrow();
      Path path = ComposePathResolver.resolve(folder, name).normalize();
      List<String> lines = lines(path);
      checkEnvFile(path, lines);
      for (String line : lines) {
        if (BARE_NAME.matcher(line).matches() && !variables.containsKey(line.strip())) {
          replaced(line.strip(), name.position(), String::isEmpty);
        }
      }
    }
    for (Mapping mount : service.mappings("volumes")) {
      ComposePathResolver.relativeBind(mount).ifPresent(this::warnOfRelativeBind);
    }
  }

  private void warnOfRelativeBind(Scalar source) {
    String difference =
        "a stack does not send "
            + source.text()
            + " to the nodes, so each node needs the same absolute path as"
            + " this machine; to send it, use 'swarm compose up'";
    warnings.differs(source.position().toString(), source.position().describe(difference));
  }

  private void checkEnvFile(Path file, List<String> lines) {
    for (int i = 0; i < lines.size(); i++) {
      Matcher line = DECORATED.matcher(lines.get(i));
      if (line.matches()) {
        SourcePosition position = new SourcePosition(file.toString(), i + 1, 1, line.group(1));
        String kept = decoration(line);
        warnings.differs(
            position.toString(),
            position.describe(
                "a stack keeps " + kept + " in the value; remove them, or use 'swarm compose up'"));
      }
    }
  }

  private static String decoration(Matcher line) {
    if (line.group(2) != null) {
      return "quotes";
    }
    return line.group(3) != null ? "comments" : "surrounding spaces";
  }

  /** A pipe can be read only once, and a check must not fail a deploy. */
  private static List<String> lines(Path file) {
    try {
      return Files.isRegularFile(file)
          ? TextFileReader.read(file, DotEnvReader.BYTES_MAX).lines().toList()
          : List.of();
    } catch (IOException e) {
      return List.of();
    }
  }
}
