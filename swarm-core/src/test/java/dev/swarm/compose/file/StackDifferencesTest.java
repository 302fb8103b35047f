package dev.swarm.compose.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import dev.swarm.compose.ComposeFile;
import dev.swarm.testing.ComposeFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StackDifferencesTest {
  private static final Map<String, String> EMPTY = Map.of("PASSWORD", "", "TOKEN", "");

  @TempDir Path folder;

  private ComposeFile read(Map<String, String> variables) throws IOException {
    ComposeFixture.write(
        folder,
        """
        == .env
        PASSWORD=chosen
        export TOKEN=chosen
        == web.env
        A="chosen"
        B=chosen # why
        C=chosen\s
        D=a#b
        == compose.yaml
        services:
          web:
            image: web:${TAG:-1}
            env_file: web.env
            environment: ["PASSWORD=${PASSWORD:-changeme}", TOKEN]
            volumes: ["${DATA}/db:/db", "./site:/site"]
            depends_on: [reset]
          reset: {image: web, profiles: [tools]}
        """);
    return ComposeFile.read(List.of(folder.resolve("compose.yaml")), variables);
  }

  @Test
  void stackKeepsDockersValuesAndWarnsWithFileAndLine() throws IOException {
    assertEquals(
        List.of(
            "A=\"chosen\"", "B=chosen # why", "C=chosen ", "D=a#b", "PASSWORD=changeme", "TOKEN="),
        read(EMPTY)
            .toSpec("app", false)
            .getServices(0)
            .getSpec()
            .getTask()
            .getContainer()
            .getEnvList());
    ComposeFile file = read(Map.of());
    assertLinesMatch(
        List.of(
            ".*yaml:5:.*PASSWORD.*does not read its value in .env",
            ".*yaml:6:.*DATA is not set.*compose up'",
            ".*yaml:5:.*TOKEN.*does not read its value in .env",
            ".*web.env:1:.*quotes.*compose up'",
            ".*web.env:2:.*comments.*compose up'",
            ".*web.env:3:.*spaces.*compose up'",
            ".*yaml:6:.*does not send ./site.*compose up'",
            ".*yaml:8:.*reset is not deployed.*--profile tools"),
        file.warnings());
    assertFalse(file.warnings().toString().contains("chosen"));
  }

  @Test
  void serviceWithProfileIsDeployedOnlyIfTheProfileIsActive() throws IOException {
    assertEquals(1, read(EMPTY).toSpec("app", true).getServicesCount());
    assertEquals(List.of("app_reset"), read(Map.of()).inactiveServices("app"));
    assertEquals(
        2,
        read(Map.of("COMPOSE_PROFILES", "x,tools", "PASSWORD", "", "TOKEN", ""))
            .toSpec("app", true)
            .getServicesCount());
  }
}
