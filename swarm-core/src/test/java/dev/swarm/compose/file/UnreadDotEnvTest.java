package dev.swarm.compose.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnreadDotEnvTest {
  private static final String WITH_DEFAULT = "environment: ['A=${PW:-changeme}']";

  @TempDir Path folder;

  private Path dotEnv(String text) throws IOException {
    return Files.writeString(folder.resolve(".env"), text);
  }

  private List<Path> stack(String keys) throws IOException {
    String text = "services:\n  web:\n    image: a\n" + keys.indent(4);
    return List.of(Files.writeString(folder.resolve("stack.yml"), text));
  }

  private static List<String> environment(ComposeFile file) {
    return file.toSpec("app", false).getServices(0).getSpec().getTask().getContainer().getEnvList();
  }

  private String refusal(String keys) throws IOException {
    List<Path> files = stack(keys);
    String message =
        String.valueOf(
            assertThrows(ComposeError.class, () -> environment(ComposeFile.read(files, Map.of())))
                .getMessage());
    assertTrue(message.contains("PW") && message.contains("--env-file"), message);
    assertFalse(message.contains("hunter"), message);
    return message;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        WITH_DEFAULT,
        "environment: [A=$PW]",
        "environment: [PW]",
        "environment: {A: '${OTHER:-${PW}}'}",
        "environment: {A: '${PW:?}'}",
        "env_file: names",
        "command: serve ${PW:+--auth}",
        "volumes: ['${PW}:/data']"
      })
  void useOfAVariableThatOnlyDotEnvSetsIsRefused(String keys) throws IOException {
    dotEnv("PW=hunter2\n");
    Files.writeString(folder.resolve("names"), "PW\n");
    refusal(keys);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PW=hunter2",
        "# mail\r\nPW=hunter2\r\n",
        "\uFEFFPW=hunter2\n",
        "export PW=hunter2\n",
        "PW = 'hunter2' # mail\n"
      })
  void envFileIsTheRemedyForEverySpelling(String text) throws IOException {
    List<Path> envFiles = List.of(dotEnv(text));
    refusal(WITH_DEFAULT);
    assertEquals(
        List.of("A=hunter2"),
        environment(ComposeFile.read(stack(WITH_DEFAULT), envFiles, Map.of())));
  }

  @Test
  void environmentOverridesTheFileEvenIfEmpty() throws IOException {
    List<Path> envFiles = List.of(dotEnv("PW=hunter2"));
    List<Path> files = stack(WITH_DEFAULT);
    assertEquals(List.of("A=changeme"), environment(ComposeFile.read(files, Map.of("PW", ""))));
    assertEquals(List.of("A=b"), environment(ComposeFile.read(files, envFiles, Map.of("PW", "b"))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"OTHER=1", "#PW=1", "PW=", "PW=changeme", "A='1\nPW=2'", "source other\nA=1"})
  void fileThatWouldNotChangeTheValueIsNoObstacle(String text) throws IOException {
    dotEnv(text);
    assertEquals(
        List.of("A=changeme"), environment(ComposeFile.read(stack(WITH_DEFAULT), Map.of())));
  }

  @Test
  void onlyDeployedServicesCount() throws IOException {
    dotEnv("PW=hunter2");
    Path file =
        Files.writeString(
            folder.resolve("stack.yml"),
            """
            x-mail: &mail {A: $PW}
            services: {web: {image: a}, mail: {image: a, profiles: [mail], environment: *mail}}
            """);
    assertEquals(List.of(), environment(ComposeFile.read(List.of(file), Map.of())));
    ComposeFile active = ComposeFile.read(List.of(file), Map.of("COMPOSE_PROFILES", "mail"));
    assertThrows(ComposeError.class, () -> environment(active));
  }

  @Test
  void refusalNamesTheFlawOfAMalformedOrUnreadableFile() throws IOException {
    Path file = dotEnv("A=1\nPW=\"hunter2\n");
    assertTrue(refusal(WITH_DEFAULT).contains(".env:2:1: the quoted value does not end"));
    Files.writeString(file, "PW=hunter\u00E9\n", StandardCharsets.ISO_8859_1);
    assertTrue(refusal(WITH_DEFAULT).contains("save it as UTF-8"));
    assertEquals(
        List.of("A=b"), environment(ComposeFile.read(stack(WITH_DEFAULT), Map.of("PW", "b"))));
  }
}
