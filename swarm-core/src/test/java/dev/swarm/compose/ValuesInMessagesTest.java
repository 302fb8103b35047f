package dev.swarm.compose;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Errors and warnings about a Compose file do not quote the value of a variable. */
class ValuesInMessagesTest {
  @TempDir Path folder;

  private Path write(String keys) throws IOException {
    return Files.writeString(
        folder.resolve("compose.yaml"), "services:\n  web:\n    image: a\n" + keys.indent(4));
  }

  private String error(String keys, String value) throws IOException {
    List<Path> files = List.of(write(keys));
    String message =
        String.valueOf(
            assertThrows(
                    ComposeError.class,
                    () -> ComposeFile.read(files, Map.of("PW", value)).toSpec("app", true))
                .getMessage());
    assertFalse(message.contains("hunter"), message);
    return message;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "command: serve '$PW",
        "init: $PW",
        "ports: ['$PW:80']",
        "ports: [{target: 80, host_ip: $PW}]",
        "volumes: ['a:b:c:$PW']",
        "stop_grace_period: $PW",
        "secrets: [$PW]",
        "deploy: {replicas: $PW}",
        "deploy: {mode: $PW}",
        "deploy: {resources: {limits: {memory: $PW}}}",
        "environment: {A: hunter$-2}"
      })
  void errorNamesThePlaceOfAnInvalidValue(String keys) throws IOException {
    assertTrue(error(keys, "hunter2").contains("services.web."));
    assertTrue(error(keys, "hunter2".repeat(100)).contains("services.web."));
  }

  @Test
  void errorQuotesTheValueAsItWasWritten() throws IOException {
    assertTrue(error("init: $PW", "hunter\"2").contains("\"$PW\" must be true or false"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"=hunter2", "hunter 2", "PW hunter2=="})
  void errorInAnEnvFileNamesOnlyTheLine(String line) throws IOException {
    Files.writeString(folder.resolve("vars"), "A=1\n" + line);
    assertTrue(error("env_file: vars", "").contains("line 2"));
  }

  @Test
  void warningAboutADollarSignInDotEnvDoesNotQuoteTheRestOfTheValue() throws IOException {
    write("environment: [PW]");
    Files.writeString(folder.resolve(".env"), "PW=a$hunter2");
    String warnings =
        String.join("\n", ComposeFile.project(folder).variables(Map.of()).read().warnings());
    assertTrue(warnings.contains(".env:1:1"), warnings);
    assertFalse(warnings.contains("hunter"), warnings);
  }
}
