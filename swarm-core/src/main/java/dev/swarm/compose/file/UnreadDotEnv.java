package dev.swarm.compose.file;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.core.base.io.Reason;
import dev.swarm.host.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The {@code .env} beside a stack's file. Like Docker, a stack takes no value from it. A deploy is
 * refused if it would use an empty or default value, such as a password, in place of the file's.
 */
final class UnreadDotEnv {
  /**
   * A use of an unset variable that the file sets, or may set.
   *
   * @param flaw why the file cannot be read or parsed; empty if it can
   */
  record Use(String name, SourcePosition position, Path file, String flaw) {}

  private final Path file;
  private final Map<String, String> environment;
  private boolean isLoaded;
  private boolean isUnreadable;
  private String text = "";
  private String flaw = "";
  private Map<String, String> values = Map.of();

  UnreadDotEnv(Path folder, Map<String, String> environment) {
    file = folder.resolve(".env");
    this.environment = environment;
  }

  /**
   * Reads the file when the first unset variable needs it. Skips a named pipe, because reading it
   * would block until something writes.
   */
  private void load() {
    if (isLoaded) {
      return;
    }
    isLoaded = true;
    try {
      if (Files.isRegularFile(file)) {
        text = TextFileReader.read(file, DotEnvReader.BYTES_MAX);
        values = DotEnvReader.variables(file.toString(), text, environment);
      }
    } catch (IOException e) {
      isUnreadable = true;
      flaw = Reason.of(e);
    } catch (ComposeError e) {
      flaw = Reason.of(e);
    }
  }

  /**
   * Whether the file is known to set the variable. If it does not parse, as one written for a shell
   * may not, a line that assigns the name counts.
   */
  boolean sets(String name) {
    load();
    return flaw.isEmpty()
        ? values.containsKey(name)
        : Pattern.compile("(?m)^\\h*(export\\h+)?" + Pattern.quote(name) + "\\h*[=:]")
            .matcher(text)
            .find();
  }

  /**
   * Returns the use of an unset variable, if the file's value could change its result.
   *
   * @param isSame whether a value has the same result as no value
   */
  Optional<Use> use(String name, SourcePosition position, Predicate<String> isSame) {
    load();
    String value = values.get(name);
    boolean differs = value == null ? isUnreadable || sets(name) : !isSame.test(value);
    return differs ? Optional.of(new Use(name, position, file, flaw)) : Optional.empty();
  }

  /** Returns the error for one or more uses. It quotes no value, because that may be a password. */
  static String refusal(List<Use> uses) {
    Use first = uses.getFirst();
    Set<String> names =
        uses.stream().map(Use::name).collect(Collectors.toCollection(LinkedHashSet::new));
    String cause =
        first.flaw().isEmpty()
            ? "a stack does not read %s, which sets %s"
            : "a stack does not read %s, which may set %s";
    return first
        .position()
        .describe(
            "cannot deploy an empty or default value for %s: %s; %s%s"
                .formatted(
                    String.join(", ", names),
                    cause.formatted(first.file(), names.size() == 1 ? "it" : "them"),
                    first.flaw().isEmpty() ? "" : "repair that file (" + first.flaw() + "), and ",
                    remedy(first.file())));
  }

  String remedy() {
    return "a stack does not read its value in .env; " + remedy(file);
  }

  private static String remedy(Path file) {
    String path = file.toString();
    return "pass .env as an env file (--env-file %s), or set each variable in the environment"
        .formatted(path.matches("[\\w./\\\\:-]+") ? path : "\"" + path + "\"");
  }
}
