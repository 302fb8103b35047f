package dev.swarm.worker.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.v1.BackupRepository;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.worker.engine.support.BackupTools;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** restic's exit code proves little. The resource {@code restic/record.py} makes the recordings. */
class ResticTest {
  private static final String ID = "a".repeat(64);

  @TempDir Path directory = Path.of("");
  private final List<String> commands = new ArrayList<>();
  private final List<String> progress = new ArrayList<>();

  /** Answers each run with the next recording. */
  private record Replies(Iterator<String> recordings, List<String> commands)
      implements BackupTools {
    @Override
    public int run(Script script, Duration idleLimit, Predicate<String> out, Consumer<String> err)
        throws IOException {
      String command = String.join(" ", script.arguments());
      assertFalse(command.contains("the-password"));
      commands.add(command);
      List<String> lines = recordings.next().lines().toList();
      try {
        for (String line : lines) {
          if (line.startsWith("$ ")) {
            assertEquals(line.split(" ", -1)[2], script.arguments().getFirst());
          } else if (line.startsWith("out ")) {
            var _ = out.test(line.substring(4));
          } else if (line.startsWith("err ")) {
            err.accept(line.substring(4));
          }
        }
      } catch (CancellationException e) {
        throw new IOException(e.getMessage(), e);
      }
      if (lines.getLast().equals("exit 137")) {
        throw new IOException("no progress");
      }
      return Integer.parseInt(lines.getLast().substring(5));
    }

    @Override
    public Pause pauseWriters(
        String image, Set<String> volumes, Duration limit, Consumer<Duration> lasted) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void removeLeftovers() {}
  }

  private Restic restic(Stream<String> recordings) {
    return new Restic(
        new Replies(recordings.iterator(), commands),
        BackupRepository.newBuilder().setPassword("the-password").build(),
        progress::add);
  }

  private Restic restic(int exitCode, String output, String error) {
    return restic(
        Stream.generate(() -> "out %s\nerr %s\nexit %d".formatted(output, error, exitCode)));
  }

  private Restic replay(String... names) {
    return restic(Stream.of(names).map(ResticTest::recording));
  }

  private static String recording(String name) {
    try (InputStream in = ResticTest.class.getResourceAsStream("restic/" + name + ".txt")) {
      return new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void idIsEmptyOnlyIfNoRepositoryOpensWithThePassword() throws IOException {
    assertTrue(replay("lock").id().matches("\\p{XDigit}{64}"));
    assertEquals("", restic(10, "", "").id());
    assertEquals("", restic(12, "", "").id());
    assertFails("exit code 1", () -> restic(1, "", "Access Denied").id());
    assertFails("did not print", () -> restic(0, "", "").id());
  }

  @Test
  void earlierTagsCountLikeThePresentOne() throws IOException {
    Restic restic = restic(0, "[{\"id\":\"%s\",\"tags\":[\"failed\"]}]".formatted(ID), "");
    assertEquals(List.of(false), List.copyOf(restic.list("run").values()));
    assertEquals(List.of(true), List.copyOf(restic.list("run", List.of("failed")).values()));
  }

  private ResticSnapshot saveLive(Restic restic) throws IOException {
    return restic.saveLive(directory, directory, List.of());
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

  @ParameterizedTest
  @CsvSource({
    "changed-pack, ciphertext verification failed",
    "changed-index, invalid data",
    "changed-snapshot, invalid data",
    "short-pack, unexpected file size",
    "missing-pack, does not exist",
    "missing-index, not found"
  })
  void wrongDataIsDamage(String name, String cause) throws IOException {
    String damage = replay("check-" + name).verify("1/1").orElseThrow();
    assertTrue(damage.contains(cause), damage);
  }

  @ParameterizedTest
  @CsvSource({
    "read-only, Access Denied",
    "denied-pack, Access Denied",
    "denied-index, Access Denied",
    "busy, reduce your request rate",
    "broken-download, unexpected EOF"
  })
  void failureOfTheStoreIsNoDamage(String name, String cause) {
    String message =
        assertThrows(IOException.class, () -> replay("check-" + name).verify("1/1")).toString();
    assertTrue(message.contains(cause) && !message.contains("damaged"), message);
  }

  @Test
  void openUnlocksOnlyARepositoryWithLocks() throws IOException {
    replay("probe-no-locks").open();
    assertEquals(1, commands.size());
    replay("probe", "unlock").open();
    assertEquals(3, commands.size());
  }

  @Test
  void checkWithoutAPartReadsNoData() throws IOException {
    assertEquals(Optional.empty(), replay("check").verify(""));
    assertFalse(commands.getFirst().contains("--read-data"));
  }

  @Test
  void lockIsNoDamageAndOnlyASummaryProvesHealth() throws IOException {
    assertThrows(Restic.LockedException.class, () -> replay("check-locked", "lock").verify("1/1"));
    assertEquals(Optional.empty(), replay("check").verify("1/1"));
    assertFails("0.18", () -> restic(0, "no errors were found", "").verify("1/1"));
  }

  @ParameterizedTest
  @CsvSource({
    "revoked-key, Access Key Id",
    "denied, Access Denied",
    "unreachable, connection refused"
  })
  void storeThatCannotBeReadGetsNoNewRepository(String name, String cause) {
    assertFails(cause, () -> replay("probe-" + name).create());
    assertFails(BackupTargets.UNUSABLE, () -> replay("probe-" + name).reach());
  }

  @ParameterizedTest
  @CsvSource({
    "changed-host-key, host key has changed, --known-hosts",
    "unknown-host, no key for the SFTP server, --known-hosts",
    "refused-key, refuses the user or the SSH key, --ssh-key",
    "invalid-key, cannot read the SSH key, --ssh-key"
  })
  void failedSftpLoginNamesItsCauseAndRemedy(String name, String cause, String flag) {
    assertFails(cause, () -> replay("sftp-" + name).create());
    assertFails("swarm backup update " + flag, () -> replay("sftp-" + name).reach());
  }

  /** The keys are the beginnings of those from ssh-keygen, whose refusals all look the same. */
  @ParameterizedTest
  @CsvSource({
    "b3BlbnNzaC1rZXktdjEAAAAACmFlczI1Ni1jdHIAAAAGYmNyeXB0, has a passphrase",
    "'Proc-Type: 4,ENCRYPTED', has a passphrase",
    "-----BEGIN ENCRYPTED PRIVATE KEY-----, has a passphrase",
    "b3BlbnNzaC1rZXktdjEAAAAABG5vbmUAAAAEbm9uZQAAAAAAAAAB, refuses the user"
  })
  void onlyAnEncryptedKeyIsSaidToHaveAPassphrase(String key, String cause) {
    BackupRepository.Builder repository = BackupRepository.newBuilder();
    repository.getCredentialsBuilder().setSshKey(key);
    Replies replies = new Replies(List.of(recording("sftp-passphrase")).iterator(), commands);
    assertFails(cause, () -> new Restic(replies, repository.build(), progress::add).reach());
  }

  @Test
  void snapshotOfAStoppedHostPathMayLackOnlyWhatChangedMeanwhile(@TempDir Path data)
      throws IOException {
    Files.writeString(data.resolve("file"), "abc");
    Restic restic = restic(0, summary(0, 0), "");
    assertEquals(0, restic.saveStoppedPath(directory, data, Instant.EPOCH, List.of()).getFiles());
    assertFails(
        "lacks some", () -> restic.saveStoppedPath(directory, data, Instant.MAX, List.of()));
  }

  @ParameterizedTest
  @CsvSource({"probe-no-bucket", "probe-no-repository"})
  void onlyEnableCreatesWhatIsMissing(String probe) throws IOException {
    replay(probe, "init", "lock").create();
    assertEquals(3, commands.size());
    assertFails("no repository", () -> replay(probe).open());
  }

  @Test
  void enableNeedsThePasswordAndAKeyThatMayWriteAndDelete() {
    assertFails("another password", () -> replay("probe-wrong-password").create());
    assertFails("Access Denied", () -> replay("probe", "unlock", "lock-read-only").create());
    assertFails(
        "to delete", () -> replay("probe-no-repository", "init", "lock-no-delete").create());
  }

  @Test
  void keyThatMayNoLongerDeleteFailsOnlyTheUpkeep() throws IOException {
    Restic restic =
        replay("probe", "unlock-no-delete", "backup-no-delete", "check-locked", "lock-no-delete");
    restic.open();
    assertEquals(1, saveLive(restic).getFiles());
    assertFails("refuses to delete", () -> restic.verify("1/1"));
  }

  @Test
  void liveBackupMayLackAVanishedFileButNoUnreadableOne() throws IOException {
    String vanished = recording("backup-vanished");
    assertTrue(vanished.endsWith("exit 3\n"));
    assertFalse(saveLive(restic(Stream.of(vanished))).getId().isEmpty());
    assertFails(
        "permission denied",
        () -> saveLive(restic(Stream.of(recording("backup-unreadable") + vanished))));
  }

  @ParameterizedTest
  @CsvSource({"backup-full, the store is full", "backup-busy, reduce your request rate"})
  void refusedUploadIsNotShownAsProgress(String name, String cause) {
    assertFails(cause, () -> saveLive(replay(name)));
    assertTrue(progress.getLast().contains("error of the store"), progress::toString);
  }

  @Test
  void restoreFailsOnWrongDataAndLeavesSelinuxLabelsAlone() {
    assertFails(
        "ciphertext",
        () ->
            replay("restore-changed-pack").restore(ResticSnapshot.getDefaultInstance(), directory));
    assertTrue(commands.getFirst().contains("--exclude-xattr security.selinux"));
  }

  @Test
  void unreadableSnapshotDoesNotPassForADeletedOne() throws IOException {
    assertEquals(
        Map.of(ID.substring(0, 20), false),
        restic(0, "[]", "Ignoring \"" + ID + "\": failed to load snapshot").list("tag"));
  }
}
