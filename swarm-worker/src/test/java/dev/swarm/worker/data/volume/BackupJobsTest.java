package dev.swarm.worker.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.FileTrees;
import dev.swarm.host.SystemClock;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJob.Kind;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupJobStatus.State;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeClaim;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeRestore;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.support.BackupTools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a node's jobs on real files, with an engine and a restic that fail at a chosen step. */
@Timeout(60)
class BackupJobsTest {
  @TempDir Path root = Path.of("");
  private final Map<String, VolumeStore.Volume> volumes = new ConcurrentHashMap<>();
  private final List<String> steps = new CopyOnWriteArrayList<>();
  private final FakeEngine engine = new FakeEngine();
  private volatile String failing = "";
  private final AtomicInteger disturbances = new AtomicInteger();
  private volatile Duration lastIdleLimit = Duration.ZERO;
  private ExecutorService threads = Executors.newCachedThreadPool();
  private BackupJobs jobs = daemon();

  private final class FakeEngine implements VolumeStore, BackupTools {
    private boolean fails(String step) {
      steps.add(step);
      return step.equals(failing);
    }

    @Override
    public List<Volume> list() {
      return List.copyOf(volumes.values());
    }

    @Override
    public List<Use> uses() {
      return List.of();
    }

    @Override
    public Volume create(String name, Map<String, String> labels) {
      if (failing.equals("create " + name)) {
        throw new IllegalStateException("the engine has stopped");
      }
      try {
        Path data = Files.createDirectories(root.resolve(name).resolve("_data"));
        return volumes.computeIfAbsent(
            name, key -> new Volume(name, "local", labels, Optional.of(data)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void remove(String name) {
      try {
        FileTrees.delete(root.resolve(name));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      volumes.remove(name);
    }

    @Override
    public int run(Script script, Duration idleLimit, Predicate<String> out, Consumer<String> err)
        throws IOException {
      lastIdleLimit = idleLimit;
      String command = script.arguments().getFirst();
      if (command.equals("restore")) {
        Path target = script.binds().getFirst().source();
        Files.writeString(target.resolve("data/file"), "old");
        Files.createFile(target.resolve(VolumeSaver.PROPERTIES));
      }
      var _ =
          out.test(
              """
              {"message_type": "summary", "snapshot_id": "0123456789abcdef0123", "dirs_new": 1,
               "total_files_processed": 2, "total_bytes_processed": 3}
              """);
      return fails(command) ? 1 : 0;
    }

    @Override
    public Pause pauseWriters(
        String image, Set<String> names, Duration limit, Consumer<Duration> lasted) {
      steps.add("pause");
      return new Pause() {
        @Override
        public void verify() throws IOException {
          if (fails("verify")) {
            throw new IOException("a writer has resumed");
          }
          if (!names.isEmpty() && disturbances.getAndDecrement() > 0) {
            throw new DisturbedException("a writer has started");
          }
        }

        @Override
        public void close() {
          steps.add("resume");
        }
      };
    }

    @Override
    public void removeLeftovers() {}
  }

  private BackupJobs daemon() {
    NodeMarks marks = new NodeMarks(new MarkFiles(engine), new Random(1));
    return new BackupJobs(
        new NodeVolumes(engine, marks, TestGuards.withoutRecords()),
        engine,
        new SystemClock(),
        threads,
        () -> {});
  }

  @BeforeEach
  void createVolume() throws IOException {
    Files.writeString(
        NodeVolumes.directory(engine.create("data", Map.of())).resolve("file"), "new");
  }

  @AfterEach
  void stop() {
    jobs.close();
    threads.close();
    assertFalse(engine.list().stream().anyMatch(NodeVolumes::isStaging));
  }

  private void restart() {
    stop();
    failing = "";
    threads = Executors.newCachedThreadPool();
    jobs = daemon();
  }

  private static BackupJob.Builder job(Kind kind) {
    VolumeBackup.Builder volume =
        VolumeBackup.newBuilder()
            .setName("data")
            .setSnapshot(ResticSnapshot.newBuilder().setFiles(2).setDirectories(1).setSizeBytes(3));
    return BackupJob.newBuilder()
        .setKind(kind)
        .setInstall(true)
        .addVolumes(volume)
        .addRestores(
            VolumeRestore.newBuilder()
                .setName("data")
                .setKeepAs("kept")
                .setBackup(volume)
                .setMark(VolumeMark.newBuilder().setDataId(7).setGeneration(9)));
  }

  private BackupJobStatus assertEnds(State expected, BackupJob.Builder job)
      throws InterruptedException {
    BackupJobStatus status;
    do {
      status = jobs.ask(job.build());
    } while (status.getState() == State.RUNNING
        || (status.getState() == State.DOWNLOADED && job.getInstall()));
    assertEquals(expected, status.getState(), status.getMessage());
    return status;
  }

  private String content(String volume) throws IOException {
    return Files.readString(root.resolve(volume).resolve("_data/file"));
  }

  private void assertRestores() throws Exception {
    assertEquals(List.of("data"), assertEnds(State.DONE, job(Kind.RESTORE_VOLUMES)).getKeptList());
    assertEquals("old", content("data"));
    assertEquals("new", content("kept"));
  }

  @Test
  void writersResumeBeforeAnUploadThatFailsAndARestartRepeatsIt() throws Exception {
    failing = "backup";
    assertEquals(0, assertEnds(State.FAILED, job(Kind.SAVE_VOLUMES)).getVolumesCount());
    assertEquals(List.of("list", "pause", "verify", "resume", "backup"), steps);
    restart();
    assertTrue(assertEnds(State.DONE, job(Kind.SAVE_VOLUMES)).getVolumes(0).hasSnapshot());
  }

  @Test
  void stoppedVolumeIsReadInPlaceAndCountsOnlyIfNothingWroteIt() throws Exception {
    BackupJob.Builder save = job(Kind.SAVE_VOLUMES);
    save.getVolumesBuilder(0).setMode(VolumeBackup.Mode.STOP);
    assertEquals(VolumeBackup.Mode.STOP, assertEnds(State.DONE, save).getVolumes(0).getMode());
    assertEquals(
        List.of("pause", "backup", "verify", "resume"),
        steps.subList(steps.size() - 4, steps.size()));
    restart();
    Files.writeString(root.resolve("data/_data/file"), "longer");
    assertEnds(State.FAILED, save);
  }

  @Test
  void brokenPauseUploadsNothing() throws Exception {
    failing = "verify";
    assertEnds(State.FAILED, job(Kind.SAVE_VOLUMES));
    assertEquals(List.of("list", "pause", "verify", "resume"), steps);
  }

  @Test
  void disturbedPassIsRepeatedAndOnlyTheRepetitionIsUploaded() throws Exception {
    disturbances.set(1);
    assertTrue(assertEnds(State.DONE, job(Kind.SAVE_VOLUMES)).getVolumes(0).hasSnapshot());
    assertEquals(
        "list pause verify resume list pause verify resume backup", String.join(" ", steps));
  }

  @Test
  void passThatIsAlwaysDisturbedUploadsNothing() throws Exception {
    disturbances.set(Integer.MAX_VALUE);
    assertEquals(
        "5 attempts failed: a writer has started",
        assertEnds(State.FAILED, job(Kind.SAVE_VOLUMES)).getMessage());
    assertFalse(steps.contains("backup"));
  }

  @Test
  void disturbedUploadOfAStoppedVolumeIsNotRepeated() throws Exception {
    disturbances.set(1);
    BackupJob.Builder save = job(Kind.SAVE_VOLUMES);
    save.getVolumesBuilder(0).setMode(VolumeBackup.Mode.STOP);
    assertEnds(State.FAILED, save);
    assertEquals(1, Collections.frequency(steps, "backup"));
  }

  @ParameterizedTest
  @CsvSource({"STOP, PT40S", "PAUSE, PT20M"})
  void uploadWaitsOnlyBrieflyForTheStoreIfTasksAreStopped(VolumeBackup.Mode mode, Duration limit)
      throws Exception {
    BackupJob.Builder save = job(Kind.SAVE_VOLUMES);
    save.getVolumesBuilder(0).setMode(mode);
    assertEnds(State.DONE, save);
    assertEquals(limit, lastIdleLimit);
  }

  @Test
  void newLeaderGetsTheResultWithoutASecondPause() throws Exception {
    assertEnds(State.DONE, job(Kind.SAVE_VOLUMES));
    assertTrue(assertEnds(State.DONE, job(Kind.SAVE_VOLUMES)).getVolumes(0).hasSnapshot());
    assertEquals(1, Collections.frequency(steps, "pause"));
  }

  @Test
  void failedDownloadChangesNothing() throws Exception {
    failing = "restore";
    assertEnds(State.FAILED, job(Kind.RESTORE_VOLUMES));
    assertEquals("new", content("data"));
  }

  @Test
  void installThatFailsHalfwayNamesTheReplacedDataAndCanBeRepeated() throws Exception {
    failing = "create data";
    String message = assertEnds(State.FAILED, job(Kind.RESTORE_VOLUMES)).getMessage();
    assertTrue(message.contains("replaced data is in kept"), message);
    restart();
    assertRestores();
  }

  @ParameterizedTest
  @ValueSource(strings = {"create kept-log", "create log"})
  void laterRestoreCompletesAHalfInstalledGroupAndAllReplacedDataIsKept(String step)
      throws Exception {
    Files.writeString(NodeVolumes.directory(engine.create("log", Map.of())).resolve("file"), "new");
    BackupJob.Builder group = job(Kind.RESTORE_VOLUMES);
    group.addRestores(group.getRestores(0).toBuilder().setName("log").setKeepAs("kept-log"));
    failing = step;
    assertEnds(State.FAILED, group);
    assertEquals("old", content("data"));

    failing = "";
    for (VolumeRestore.Builder restore : group.getRestoresBuilderList()) {
      restore.setKeepAs(restore.getKeepAs() + "-2").getMarkBuilder().setGeneration(10);
    }
    assertEnds(State.DONE, group.setOperationId("second"));
    assertEquals(List.of("old", "old"), List.of(content("data"), content("log")));
    assertEquals("new", content("kept"));
    assertEquals("new", content(step.equals("create log") ? "kept-log" : "kept-log-2"));
  }

  @Test
  void restartsBeforeAndAfterAnInstallReplaceTheDataOnce() throws Exception {
    assertEnds(State.DOWNLOADED, job(Kind.RESTORE_VOLUMES).setInstall(false));
    restart();
    assertEquals("new", content("data"));
    assertRestores();
    restart();
    assertRestores();
  }

  @Test
  void trialOfALiveVolumeReadsItsDataAndNeedsNoSpace() throws Exception {
    BackupJob.Builder trial = job(Kind.TRY_VOLUMES);
    trial
        .getRestoresBuilder(0)
        .getBackupBuilder()
        .setMode(VolumeBackup.Mode.LIVE)
        .getSnapshotBuilder()
        .setDiskBytes(Long.MAX_VALUE);
    failing = "dump";
    assertEnds(State.FAILED, trial);
    restart();
    assertEnds(State.DONE, trial);
  }

  @Test
  void halfInstalledGroupRejectsTasksAfterARestartUntilItIsAcceptedOrComplete() throws Exception {
    Files.writeString(NodeVolumes.directory(engine.create("log", Map.of())).resolve("file"), "new");
    BackupJob.Builder group = job(Kind.RESTORE_VOLUMES);
    group.getRestoresBuilder(0).getMarkBuilder().setUnfinished(9);
    group.addRestores(group.getRestores(0).toBuilder().setName("log").setKeepAs("kept-log"));
    failing = "create log";
    assertEnds(State.FAILED, group);
    restart();

    NodeMarks marks = new NodeMarks(new MarkFiles(engine), new Random(1));
    for (String name : List.of("data", "log")) {
      assertEquals(9, marks.inventory().getMarksOrThrow(name).getUnfinished());
      VolumeClaim claim = VolumeClaim.newBuilder().setName(name).setAcceptsUnfinished(8).build();
      assertThrows(EngineException.class, () -> marks.beforeCreation(List.of(claim)));
    }
    marks.beforeStart(
        List.of(VolumeClaim.newBuilder().setName("log").setAcceptsUnfinished(9).build()));
    assertFalse(marks.inventory().containsMarks("log"));

    assertEnds(State.DONE, group);
    assertTrue(
        marks.inventory().getMarksMap().values().stream()
            .allMatch(mark -> mark.getUnfinished() == 0));
  }

  @Test
  void volumeWithoutABackupIsMovedAsideOnlyOnRequestAndWithoutTheStore() throws Exception {
    BackupJob.Builder job = job(Kind.RESTORE_VOLUMES);
    job.getRestoresBuilder(0).clearBackup().clearMark().clearKeepAs();
    assertEnds(State.DONE, job);
    assertEquals("new", content("data"));

    job.getRestoresBuilder(0).setKeepAs("kept");
    job.addRestoresBuilder().setName("absent").setKeepAs("kept-absent");
    for (int attempt = 0; attempt < 2; attempt++) {
      restart();
      assertEquals(List.of("data"), assertEnds(State.DONE, job).getKeptList());
    }
    assertEquals("new", content("kept"));
    assertFalse(Files.exists(root.resolve("data/_data/file")));
    assertEquals(List.of(), steps);
  }
}
