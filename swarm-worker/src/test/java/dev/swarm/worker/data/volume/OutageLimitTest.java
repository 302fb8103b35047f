package dev.swarm.worker.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.worker.engine.support.BackupTools;
import dev.swarm.worker.engine.support.BackupTools.Script;
import dev.swarm.worker.identity.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Which lines of restic and of its reporter count as progress. */
class OutageLimitTest {
  private static final String STATUS = "{\"message_type\":\"status\",\"percent_done\":1}";
  private static final String RETRY =
      "Save(<data/9643432860>) returned error, retrying after 1.27s: client.PutObject: Please"
          + " reduce your request rate.";
  private static final String SUCCESS =
      "Save(<data/9643432860>) operation successful after 3 retries";

  /** Plays lines, and notes whether each report showed progress. */
  private record Player(List<String> lines, List<Boolean> progress) implements BackupTools {
    @Override
    public int run(Script script, Duration idleLimit, Predicate<String> out, Consumer<String> err) {
      for (String line : lines) {
        if (line.startsWith("Save")) {
          err.accept(line);
        } else if (line.startsWith("{")) {
          assertFalse(out.test(line));
        } else {
          progress.add(out.test(("written " + line).strip()));
        }
      }
      return 0;
    }

    @Override
    public Pause pauseWriters(
        String image, Set<String> volumes, Duration limit, Consumer<Duration> lasted) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void removeLeftovers() {}
  }

  private static List<Boolean> progress(String... lines) throws IOException {
    Player player = new Player(List.of(lines), new ArrayList<>());
    BackupTools.Script script = new BackupTools.Script("", "", List.of(), Map.of(), List.of());
    Predicate<String> restic =
        line -> {
          assertTrue(line.startsWith("{"), "a report must not pass for restic's output");
          return false;
        };
    assertEquals(0, new OutageLimit(player).run(script, Duration.ofHours(1), restic, line -> {}));
    return player.progress();
  }

  @Test
  void slowUploadIsProgressUntilTheStoreStopsReading() throws IOException {
    assertEquals(List.of(true, true, false), progress("20000", STATUS, "40000", STATUS, "40100"));
  }

  @Test
  void longStatusLinesAreNoTraffic() throws IOException {
    assertEquals(List.of(true, false), progress("20000", STATUS + " ".repeat(9000), "29100"));
  }

  @Test
  void uploadThatTheStoreKeepsRefusingIsNoProgressUntilOneSucceeds() throws IOException {
    assertEquals(
        List.of(true, true, true, false, true),
        progress("20000", RETRY, "40000", RETRY, "60000", RETRY, "80000", SUCCESS, "99000"));
  }

  @Test
  void slowUploadAfterAShortOutageIsProgress() throws IOException {
    assertEquals(
        List.of(true, false, false, true),
        progress("20000", RETRY, RETRY, "20300", RETRY, "20500", RETRY, "40000"));
  }

  @Test
  void reportWithoutACountIsNoProgress() throws IOException {
    assertEquals(List.of(false), progress(""));
  }
}
