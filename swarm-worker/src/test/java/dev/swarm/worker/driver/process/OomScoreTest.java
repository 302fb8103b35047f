package dev.swarm.worker.driver.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses a plain file, because a negative score needs a capability that CI machines may lack. */
final class OomScoreTest {
  @ParameterizedTest
  @CsvSource({"-500, 0", "0, 0", "200, 200"})
  void taskDoesNotInheritANegativeScore(String daemon, String task, @TempDir Path directory)
      throws Exception {
    Path score = Files.writeString(directory.resolve("oom_score_adj"), daemon + "\n");
    String script = SupervisorScriptRunner.resetOomScore(score.toString());
    new ProcessBuilder("sh", "-c", script).start().waitFor();
    assertEquals(task, Files.readString(score).strip());
  }
}
