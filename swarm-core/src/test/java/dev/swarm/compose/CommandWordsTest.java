package dev.swarm.compose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.text.TextSplitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandWordsTest {
  @TempDir Path folder;

  @Test
  void projectKeepsAHashAndBothDialectsWarnOfDroppedWords() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("compose.yaml"),
            "services: {a: {image: a, command: 'run #x7 now 2>log'}}");
    check(
        ComposeFile.project(folder).read(),
        List.of("run", "#x7", "now"),
        "ends at its first unquoted");
    check(ComposeFile.read(file), List.of("run"), "ignores a word that begins with #");
  }

  @Test
  void unbalancedTextThatDockerComposeRejectsIsLiteral() {
    assertEquals(List.of("Host(a)", "$(b", "`c"), TextSplitter.words("Host(a) $(b `c"));
  }

  private static void check(ComposeFile file, List<String> words, String warning) {
    assertEquals(
        words,
        file.toSpec("app", false).getServices(0).getSpec().getTask().getContainer().getArgsList());
    String warnings = file.warnings().toString();
    assertTrue(warnings.contains(warning) && !warnings.contains("x7"), warnings);
  }
}
