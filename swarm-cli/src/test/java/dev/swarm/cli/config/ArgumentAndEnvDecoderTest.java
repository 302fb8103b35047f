package dev.swarm.cli.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArgumentAndEnvDecoderTest {
  private static final String LOST = "\uFFFD";

  @TempDir private Path process;

  @Test
  void textThatJavaCouldNotDecodeIsReadAgainAsUtf8() throws IOException {
    Files.writeString(process.resolve("cmdline"), "java\0Main\0-e\0PW=ä\0\0" + LOST + "\0");
    Files.writeString(process.resolve("environ"), "TT=x\0T=ö\0");
    ArgumentAndEnvDecoder input = new ArgumentAndEnvDecoder(process);

    assertArrayEquals(
        new String[] {"-e", "PW=ä", "", LOST},
        input.arguments(new String[] {"-e", "PW=" + LOST + LOST, "", LOST}));
    assertEquals(
        Map.of("TT", "x", "T", "ö"), input.environment(Map.of("TT", "x", "T", LOST + LOST)));
  }

  @Test
  void aMalformedArgumentIsRejected() throws IOException {
    Files.writeString(process.resolve("cmdline"), "java\0Main\0-e\0PW=ä\0", ISO_8859_1);

    IOException error =
        assertThrows(
            IOException.class,
            () -> new ArgumentAndEnvDecoder(process).arguments(new String[] {"-e", "PW=" + LOST}));

    assertTrue(String.valueOf(error.getMessage()).startsWith("argument 2 is not valid UTF-8"));
  }

  @Test
  void aMalformedVariableIsRejectedOnlyWhenItIsUsed() throws IOException {
    Files.writeString(process.resolve("environ"), "A=1\0T=ö\0", ISO_8859_1);

    Map<String, String> variables =
        new ArgumentAndEnvDecoder(process).environment(Map.of("A", "1", "T", LOST));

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
        new ArgumentAndEnvDecoder(process).environment(launched));
  }
}
