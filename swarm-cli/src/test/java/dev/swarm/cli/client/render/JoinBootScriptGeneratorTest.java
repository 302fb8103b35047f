package dev.swarm.cli.client.render;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.NeedsShellCheck;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class JoinBootScriptGeneratorTest {
  private static final List<String> MANAGERS = List.of("10.0.0.1:2377", "10.0.0.2:2377");
  private static final String TOKEN = "SWMTKN-1-abc-def";

  @TempDir Path folder = Path.of("");

  private static String cloudScript(Optional<String> packageUrl) {
    String text = JoinBootScriptGenerator.cloudInit(MANAGERS, TOKEN, packageUrl);
    assertTrue(text.startsWith("#cloud-config\n"), text);
    Object data = new Load(LoadSettings.builder().build()).loadFromString(text);
    var file = (Map<?, ?>) list(assertInstanceOf(Map.class, data).get("write_files")).getFirst();
    assertEquals("0700", file.get("permissions"));
    assertEquals(
        List.of(List.of(String.valueOf(file.get("path")))), ((Map<?, ?>) data).get("runcmd"));
    return String.valueOf(file.get("content"));
  }

  private static List<?> list(@Nullable Object value) {
    return assertInstanceOf(List.class, value);
  }

  private static String ignitionScript() throws IOException {
    JsonNode config = Json.parse(JoinBootScriptGenerator.ignition(MANAGERS, TOKEN));
    JsonNode file = config.path("storage").path("files").path(0);
    assertEquals(0700, file.path("mode").asInt());
    String source = file.path("contents").path("source").asText();
    return new String(
        Base64.getDecoder().decode(source.substring(source.indexOf(',') + 1)),
        StandardCharsets.UTF_8);
  }

  /** A fake docker CLI whose join succeeds only with the second manager. */
  private static final String ENGINE =
      """
      #!/bin/sh
      echo "$@" >>"$0.log"
      case "$*" in
        info*) cat "$0.state" 2>/dev/null || echo inactive ;;
        *10.0.0.2:2377) echo active >"$0.state" ;;
        *) exit 1 ;;
      esac
      """;

  @ParameterizedTest
  @ValueSource(strings = {"cloud-init", "ignition"})
  void joinScriptTriesEachManagerAndDeletesItself(String format) throws Exception {
    String text = format.equals("ignition") ? ignitionScript() : cloudScript(Optional.empty());
    Path script = folder.resolve("join");
    Files.writeString(script, text.replace("/etc/join-swarm", script.toString()));
    Path engine = folder.resolve("docker");
    Files.writeString(engine, ENGINE);
    assertTrue(engine.toFile().setExecutable(true));
    ProcessBuilder shell = new ProcessBuilder("/bin/sh", script.toString()).inheritIO();
    shell.environment().merge("PATH", folder + ":", (path, ours) -> ours + path);
    assertEquals(0, shell.start().waitFor());
    assertTrue(Files.notExists(script), "the token does not stay");
    assertEquals(
        List.of(
            "swarm join --token " + TOKEN + " 10.0.0.1:2377",
            "swarm join --token " + TOKEN + " 10.0.0.2:2377"),
        Files.readAllLines(folder.resolve("docker.log")).stream()
            .filter(line -> line.startsWith("swarm join"))
            .toList());
  }

  @Test
  void packageIsInstalledBeforeJoining() {
    String script = cloudScript(Optional.of("https://example.org/swarm.deb"));
    assertTrue(
        script.indexOf("'https://example.org/swarm.deb'") < script.indexOf("swarm join --token"),
        script);
  }

  @Test
  @NeedsShellCheck
  void scriptsPassShellCheck() throws IOException {
    for (String text :
        List.of(ignitionScript(), cloudScript(Optional.of("https://example.org/swarm.deb")))) {
      Path script = Files.writeString(folder.resolve("join"), text);
      CommandResult result = ExternalCommands.run(List.of("shellcheck", script.toString()));
      assertTrue(result.succeeded(), result::out);
    }
  }
}
