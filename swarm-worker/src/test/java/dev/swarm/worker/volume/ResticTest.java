package dev.swarm.worker.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.v1.BackupRepository;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.worker.engine.BackupTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** restic exits with 0 after several kinds of failure. */
class ResticTest {
  private static final String ID = "a".repeat(64);

  @TempDir Path directory = Path.of("");

  private record Replies(int exitCode, String output, String error) implements BackupTools {
    @Override
    public int run(Script script, Duration idleLimit, Predicate<String> out, Consumer<String> err) {
      assertFalse(script.arguments().toString().contains("the-password"));
      var unused = out.test(output);
      err.accept(error);
      return exitCode;
    }

    @Override
    public Pause pauseWriters(
        String image, Set<String> volumes, Duration limit, Consumer<Duration> lasted) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void removeLeftovers() {}
  }

  private static Restic restic(int exitCode, String output, String error) {
    return new Restic(
        new Replies(exitCode, output, error),
        BackupRepository.newBuilder().setPassword("the-password").build(),
        progress -> {});
  }

  private static String summary(int files, int bytes) {
    return "{\"message_type\":\"summary\",\"snapshot_id\":\"%s\",\"total_files_processed\":%d,\"total_bytes_processed\":%d}"
        .formatted(ID, files, bytes);
  }

  private static void assertFails(String text, Executable call) {
    String message = String.valueOf(assertThrows(IOException.class, call).getMessage());
    assertTrue(message.contains(text) && !message.contains("the-password"), message);
  }

  @Test
  void snapshotCountsOnlyIfItHasAllFilesAndBytes() throws IOException {
    Files.createLink(
        directory.resolve("link"), Files.writeString(directory.resolve("file"), "abc"));
    assertEquals(
        ID.substring(0, 20), restic(0, summary(2, 6), "").save(directory, List.of()).getId());
    assertFails(
        "the snapshot has 1 files", () -> restic(0, summary(1, 6), "").save(directory, List.of()));
    assertFails("with 5 bytes", () -> restic(0, summary(2, 5), "").save(directory, List.of()));
    assertFails("no snapshot", () -> restic(0, "", "").save(directory, List.of()));
    assertFails(
        "exit code 3",
        () -> restic(3, summary(2, 6), "cannot read the-password").save(directory, List.of()));
    assertFails(
        "saved only 0",
        () -> restic(0, summary(1, 0), "").saveLive(directory, directory, List.of()));
  }

  @Test
  void restoreThatMatchesNothingFails() {
    assertFails(
        "restored directory has 0 files",
        () ->
            restic(0, "", "").restore(ResticSnapshot.newBuilder().setFiles(1).build(), directory));
  }

  @Test
  void refusedForgetFails() {
    assertFails(
        "refuses",
        () -> restic(0, "[{\"id\":\"" + ID + "\"}]", "").forget(List.of(ID.substring(0, 20))));
  }

  @Test
  void listingWithoutAListIsNotAnEmptyRepository() {
    assertFails("did not list", () -> restic(0, "[{\"id\":", "").list(""));
  }

  @Test
  void checkTellsDamageFromOtherFailures() throws IOException {
    assertTrue(
        restic(1, "{\"message_type\":\"summary\",\"num_errors\":2}", "")
            .verify("1/1")
            .orElseThrow()
            .contains("2 errors"));
    assertFails("exit code 1", () -> restic(1, "", "no route to host").verify("1/1"));
    assertFails("0.18", () -> restic(0, "no errors were found", "").verify("1/1"));
    assertThrows(Restic.LockedException.class, () -> restic(11, "", "").verify("1/1"));
  }

  @Test
  void unreadableSnapshotDoesNotPassForADeletedOne() throws IOException {
    assertEquals(
        Map.of(ID.substring(0, 20), false),
        restic(0, "[]", "Ignoring \"" + ID + "\": failed to load snapshot").list("tag"));
  }
}
