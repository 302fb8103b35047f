package dev.swarm.cli.client.command.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JobOutputTest {
  private static final int CHUNK = 16 << 10;

  @ParameterizedTest
  @CsvSource({"120, 1, true", "233, 1, true", "120, 0, false", "0, 1, false", "255, 1, false"})
  void finalLineBreakFollowsOnlyTheRestOfALineOfText(int firstByte, int rest, boolean restored) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    JobOutput output = new JobOutput(new PrintStream(printed));
    List<String> messages = List.of((char) firstByte + "\n", "x".repeat(CHUNK), "x".repeat(rest));
    messages.stream()
        .filter(message -> !message.isEmpty())
        .forEach(message -> output.write(message.getBytes(ISO_8859_1)));
    output.restoreFinalLineBreak();
    assertEquals(String.join("", messages) + (restored ? "\n" : ""), printed.toString(ISO_8859_1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void binaryLinesOfAnyLengthAreRebuilt(boolean oldEngine) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    JobOutput output = new JobOutput(new PrintStream(printed));
    StringBuilder expected = new StringBuilder();
    for (int length : List.of(0, CHUNK - 1, CHUNK, 0, CHUNK + 1, 0, 2 * CHUNK - 1, 2 * CHUNK)) {
      expected.append("\377".repeat(length)).append('\n');
      for (int i = 0; i < length / CHUNK; i++) {
        output.write("\377".repeat(CHUNK).getBytes(ISO_8859_1));
      }
      String end = oldEngine && length >= CHUNK ? "" : "\n";
      output.write(("\377".repeat(length % CHUNK) + end).getBytes(ISO_8859_1));
    }
    output.write(new byte[] {'x'});
    assertEquals(expected + "x", printed.toString(ISO_8859_1));
    assertFalse(output.endsInLongLine());
    assertFalse(output.hasReplacementCharacter());
  }
}
