package dev.swarm.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.text.ProcessText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProcessInputTest {
  private static final String LOST = "\uFFFD";

  @Test
  void aMalformedArgumentIsRejected() {
    IOException error =
        assertThrows(
            IOException.class, () -> ProcessText.checkArguments(new String[] {"-e", "PW=" + LOST}));

    assertTrue(String.valueOf(error.getMessage()).startsWith("argument 2 is not valid UTF-8"));
  }

  @Test
  void aMalformedVariableIsRejectedOnlyWhenItIsUsed() {
    Map<String, String> variables = ProcessInput.environment(Map.of("A", "1", "T", LOST));

    assertEquals("1", variables.get("A"));
    assertThrows(UncheckedIOException.class, () -> assertEquals("", variables.get("T")));
  }

  @Test
  void variablesThatTheLauncherChangedAreRestored() {
    Map<String, String> launched =
        Map.of(
            "LC_ALL", "C.UTF-8",
            "SWARM_CALLER_LC_ALL", "",
            "SWARM_CALLER_JAVA_TOOL_OPTIONS", "=-Da=b",
            "SWARM_CALLER__JAVA_OPTIONS", "=");

    assertEquals(
        Map.of("JAVA_TOOL_OPTIONS", "-Da=b", "_JAVA_OPTIONS", ""),
        ProcessInput.environment(launched));
  }
}
