package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.project.ProjectOutline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares how Docker Compose and this program read generated strings. A string that Docker Compose
 * rejects may be accepted. {@code -Dcompose.seed} and {@code -Dcompose.strings} choose other and
 * more random strings.
 */
@NeedsDockerCompose
final class ComposeStringsIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern SERVICE = Pattern.compile("case\\d+");
  private static final List<String> CHARACTERS =
      IntStream.concat(IntStream.rangeClosed(' ', '~'), "\té€😀\u00a0\u2003".codePoints())
          .mapToObj(Character::toString)
          .toList();
  private static final List<String> PHRASES =
      List.of(
          " ",
          " #",
          "\\",
          "\\\\",
          "\\n",
          "\\0",
          "\\\"",
          "$",
          "$$",
          "$V",
          "${V}",
          "${U:-%s}",
          "${V:+%s}",
          "{%s}",
          "'%s'",
          "\"%s\"",
          "`%s`",
          "$(%s)",
          "2>");

  /**
   * In a default, Docker Compose overlooks a brace that follows an opening brace, and garbles the
   * value.
   */
  private static final Pattern MISCOUNTED = Pattern.compile("\\$\\{.*\\{[{}]");

  /** A service's key, its value, and the content of the file that the value names. */
  enum Kind {
    COMMAND("command", "QUOTED"),
    ENTRYPOINT("entrypoint", "QUOTED"),
    COMMAND_LIST("command", "[QUOTED]"),
    ENVIRONMENT("environment", "{A: QUOTED}"),
    ENVIRONMENT_LIST("environment", "[QUOTED]"),
    PLAIN_YAML("environment", "\n      A: xTEXT"),
    LABELS("labels", "{QUOTED: QUOTED}"),
    LABEL_LIST("labels", "[QUOTED]"),
    HEALTH_CHECK("healthcheck", "{test: QUOTED}"),
    BUILD_ARGUMENT("build", "{dockerfile: D, args: {A: QUOTED}}"),
    LOG_OPTION("logging", "{options: {tag: QUOTED}}"),
    WORKING_DIRECTORY("working_dir", "QUOTED"),
    ENV_FILE("env_file", "FILE", "A=TEXT"),
    ENV_FILE_DOUBLE_QUOTES("env_file", "FILE", "A=\"TEXT\""),
    ENV_FILE_SINGLE_QUOTES("env_file", "FILE", "A='TEXT'"),
    RAW_ENV_FILE("env_file", "[{path: FILE, format: raw}]", "A=TEXT"),
    LABEL_FILE("label_file", "FILE", "A=TEXT");

    final String key;
    final String value;
    final String content;

    Kind(String key, String value) {
      this(key, value, "");
    }

    Kind(String key, String value, String content) {
      this.key = key;
      this.value = value;
      this.content = content;
    }

    String printedKey() {
      return key.replace("env_file", "environment").replace("label_file", "labels");
    }
  }

  @TempDir Path folder;
  private String variable = "v w";

  @ParameterizedTest
  @EnumSource
  void stringHasTheSameValueAsInDockerCompose(Kind kind) throws IOException {
    if (kind == Kind.LABEL_FILE) {
      variable = ""; // Docker Compose does not substitute the environment in label files
    }
    Map<String, String> texts =
        generate(new Random(Long.getLong("compose.seed", 1) * 100 + kind.name().hashCode()));
    Map<String, String> accepted = new LinkedHashMap<>();
    Map<String, JsonNode> values = new HashMap<>();
    List<String> differences = new ArrayList<>();
    for (var each : texts.entrySet()) {
      String service = service(kind, each.getKey(), each.getValue());
      write(List.of(service));
      try {
        String json =
            new ProjectOutline(
                    ComposeFile.project(folder).variables(Map.of("V", variable)).read().contents())
                .json();
        values.put(each.getKey(), valueOf(JSON.readTree(json), each.getKey(), kind));
        accepted.put(each.getKey(), service);
      } catch (ComposeError e) {
        if (dockerCompose().succeeded()) {
          differences.add("<%s> is rejected: %s".formatted(each.getValue(), e.getMessage()));
        }
      }
    }
    JsonNode expected = readValid(accepted);
    for (String name : accepted.keySet()) {
      if (!valueOf(expected, name, kind).equals(values.get(name))) {
        differences.add(
            "<%s> is %s, not %s"
                .formatted(texts.get(name), values.get(name), valueOf(expected, name, kind)));
      }
    }
    assertTrue(differences.isEmpty(), () -> String.join("\n", differences));
    assertTrue(accepted.size() > texts.size() / 2, "most strings are valid");
  }

  /**
   * Puts each character at the start, in the middle and at the end of a word, and after a
   * backslash.
   */
  private static Map<String, String> generate(Random random) {
    Map<String, String> texts = new LinkedHashMap<>();
    Stream.concat(
            CHARACTERS.stream().map("%1$sa %1$sb%1$sc \\%1$s d%1$s"::formatted),
            Stream.generate(() -> text(random, 6))
                .filter(MISCOUNTED.asPredicate().negate())
                .limit(Integer.getInteger("compose.strings", 15)))
        .forEach(text -> texts.put("case" + texts.size(), text));
    texts.put("case" + texts.size(), "${U:-a{b} c");
    return texts;
  }

  private static String text(Random random, int parts) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < parts; i++) {
      List<String> choices = random.nextBoolean() ? CHARACTERS : PHRASES;
      text.append(
          choices.get(random.nextInt(choices.size())).replace("%s", text(random, parts / 3)));
    }
    return text.toString();
  }

  private String service(Kind kind, String name, String text) throws IOException {
    if (!kind.content.isEmpty()) {
      Files.writeString(folder.resolve(name), kind.content.replace("TEXT", text) + "\n");
    }
    String value =
        kind.value
            .replace("FILE", name)
            .replace("TEXT", text)
            .replace("QUOTED", "'" + text.replace("'", "''") + "'");
    return "  %s:\n    image: a\n    %s: %s\n".formatted(name, kind.key, value);
  }

  private void write(Collection<String> services) throws IOException {
    Files.writeString(
        folder.resolve("compose.yaml"), "name: app\nservices:\n" + String.join("", services));
  }

  /** Removes the services that Docker Compose rejects, and returns its output for the others. */
  private JsonNode readValid(Map<String, String> services) throws IOException {
    while (true) {
      write(services.values());
      CommandResult result = dockerCompose();
      if (result.succeeded()) {
        return JSON.readTree(result.out());
      }
      List<String> named = SERVICE.matcher(result.err()).results().map(MatchResult::group).toList();
      assertTrue(services.keySet().removeAll(named), result::err);
    }
  }

  private CommandResult dockerCompose() {
    return ExternalCommands.run(
        List.of(
            "env",
            "-i",
            "-C",
            folder.toString(),
            "PATH=" + System.getenv("PATH"),
            "V=" + variable,
            "docker-compose",
            "config",
            "--format=json"));
  }

  /** Docker Compose omits empty values. */
  private static JsonNode valueOf(JsonNode project, String service, Kind kind) {
    JsonNode value = project.path("services").path(service).path(kind.printedKey());
    return value.isEmpty() && value.asText().isEmpty() ? JSON.nullNode() : value;
  }
}
