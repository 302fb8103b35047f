package dev.swarm.compose;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MalformedVariableTest {
  private static final Map<String, String> VARIABLES = Map.of("T", "p\uFFFDss", "U", "pass");

  private final Path directory;

  MalformedVariableTest(@TempDir Path directory) {
    this.directory = directory;
  }

  private Path file(String setting) throws IOException {
    return Files.writeString(
        directory.resolve("compose.yaml"), "name: p\nservices: {a: {image: x, " + setting + "}}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"user: '${T}'", "user: $T", "user: '${T:-b}'", "environment: [T]"})
  void usedVariableIsRejectedInStacksAndProjects(String setting) throws IOException {
    Path file = file(setting);
    ProjectReader project = ComposeFile.project(directory).variables(VARIABLES);

    assertThrows(UncheckedIOException.class, () -> ComposeFile.read(List.of(file), VARIABLES));
    assertThrows(UncheckedIOException.class, project::read);
  }

  @Test
  void unusedVariableIsIgnored() throws IOException {
    var _ = file("user: $U, environment: {T: own}");

    String yaml = ComposeFile.project(directory).variables(VARIABLES).read().yaml();

    assertTrue(yaml.contains("user: pass"), yaml);
  }
}
