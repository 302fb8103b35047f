package dev.swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class MainTest {
  @Test
  void anUnexpectedExceptionIsReportedOnOneLineWithItsOrigin() {
    String report = Main.internalError(new IllegalStateException("two\nlines"));
    assertTrue(
        report.matches("swarm: internal error: two.+lines \\(MainTest.java:\\d+\\)\n"), report);
  }

  @Test
  void standardErrorIsFlushedAfterEachLine() {
    ByteArrayOutputStream seen = new ByteArrayOutputStream();
    PrintStream errors = Main.errors(seen);
    errors.print("tasks fail again and again\n");
    assertEquals("tasks fail again and again\n", seen.toString(StandardCharsets.UTF_8));
  }
}
