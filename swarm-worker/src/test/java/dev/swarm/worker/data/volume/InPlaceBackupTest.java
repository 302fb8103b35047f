package dev.swarm.worker.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.core.api.Clock;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.testing.TestSuite;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupRepository;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.worker.engine.support.BackupTools;
import dev.swarm.worker.os.files.TestTrees;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each snapshot that the real restic restores must equal its volume at the group's instant. */
@Tag("root")
@Timeout(300)
class InPlaceBackupTest {
  private static final int ENTRIES_MIN = 5;

  @TempDir Path root = Path.of("");
  private final List<String> names = new ArrayList<>(List.of("uploads"));
  private final Map<String, String> atInstant = new TreeMap<>();
  private final List<String> steps = new ArrayList<>();
  private LocalBackupEngine engine = new LocalBackupEngine(root);
  private Duration ahead = Duration.ofMinutes(1);

  /** While this clock is ahead, all files are old enough for a stamp. */
  private final Clock clock =
      new Clock() {
        @Override
        public Instant now() {
          return new SystemClock().now().plus(ahead);
        }

        @Override
        public long nanoTime() {
          return 0;
        }
      };

  /** Records which volumes are paused, and whether restic reads in place or from staging. */
  private final BackupTools tools =
      new BackupTools() {
        @Override
        public int run(
            Script script, Duration idleLimit, Predicate<String> out, Consumer<String> err)
            throws IOException {
          if (script.arguments().getFirst().equals("backup")) {
            steps.add(script.binds().size() > 1 ? "in-place" : "staged");
          }
          return engine.run(script, idleLimit, out, err);
        }

        @Override
        public Pause pauseWriters(
            String image, Set<String> volumes, Duration limit, Consumer<Duration> lasted)
            throws IOException {
          steps.add(new TreeSet<>(volumes).toString());
          for (String name : names) {
            atInstant.put(name, TestTrees.describe(data(name)));
          }
          return engine.pauseWriters(image, volumes, limit, lasted);
        }

        @Override
        public void removeLeftovers() {}
      };

  @BeforeEach
  void createRepository() throws Exception {
    assumeTrue(TestSuite.FULL && TestTrees.ROOT, "needs the full suite and root");
    assumeTrue(Files.getFileStore(root).type().matches("ext4|xfs"), "needs ext4 or XFS");
    assumeTrue(
        new ProcessBuilder("sh", "-c", "command -v restic").start().waitFor() == 0, "needs restic");
    engine = new LocalBackupEngine(root);
    shell("uploads", "mkdir album; for n in 1 2 3 4 5; do echo $n >album/$n; done");
    plainRestic("init");
  }

  private Path data(String name) throws IOException {
    return NodeVolumes.directory(engine.create(name, Map.of()));
  }

  private void shell(String volume, String script) throws Exception {
    TestTrees.run(data(volume), "sh", "-ec", script);
  }

  private void plainRestic(String command) throws Exception {
    TestTrees.run(
        root, "sh", "-ec", "RESTIC_PASSWORD=secret restic --no-cache -r repository " + command);
  }

  private VolumeBackup backUp(String expectedSteps) throws Exception {
    steps.clear();
    String url = root.resolve("repository").toString();
    BackupRepository repository =
        BackupRepository.newBuilder().setUrl(url).setPassword("secret").setSwarmId("swarm").build();
    Restic restic = new Restic(tools, repository, progress -> {});
    NodeVolumes volumes =
        new NodeVolumes(
            engine,
            new NodeMarks(new MarkFiles(engine), new Random(1)),
            TestGuards.withoutRecords());
    BackupJob.Builder job = BackupJob.newBuilder().setTag("run");
    names.forEach(name -> job.addVolumesBuilder().setName(name));
    try (VolumeSaver saver =
        new VolumeSaver(volumes, restic, job.build(), clock, NodeThreads::start)) {
      saver.skipProbe();
      saver.readInPlaceFrom(ENTRIES_MIN);
      List<VolumeBackup> results = saver.save();
      assertEquals(expectedSteps, String.join(" ", steps));
      assertEquals(names.size(), results.size());
      for (VolumeBackup saved : results) {
        Path restored = Files.createTempDirectory(root, "restored");
        restic.restore(saved.getSnapshot(), restored);
        assertEquals(atInstant.get(saved.getName()), TestTrees.describe(restored.resolve("data")));
      }
      return results.getFirst();
    }
  }

  @Test
  void filesOfAllKindsAreSavedWithoutACopyOrAPause() throws Exception {
    TestTrees.populate(data("uploads"));
    shell("uploads", "rm soft-again"); // restic restores no hard link to a symbolic link
    assertTrue(backUp("[] in-place").getSnapshot().getDiskBytes() > 70_000);
    shell("uploads", "echo new >upload; rm read-only; mv d*d renamed; echo more >>hard");
    backUp("[] in-place");

    shell("uploads", "touch -r upload ../time; echo NEW >upload; touch -r ../time upload");
    backUp("[uploads] staged staged");
    backUp("[] in-place");
  }

  @Test
  void writeBetweenTheInstantAndTheUploadRestartsTheWholeGroup() throws Exception {
    names.addFirst("db");
    shell("db", "echo 1 >table");
    backUp("[db] in-place staged");
    shell("uploads", "echo old >new");
    engine.after(
        "resume",
        () -> {
          shell("uploads", "touch -r new ../time; echo new >new; touch -r ../time new");
          shell("db", "echo 22 >table");
        });
    backUp("[db] in-place [db, uploads] staged staged");
  }

  @Test
  void firstUploadThatAMappedWriteSpoilsIsTheSeed() throws Exception {
    TestTrees.write(data("uploads").resolve("photo"), 0, 1 << 20, new Random(1));
    try (FileChannel file =
        FileChannel.open(
            data("uploads").resolve("album/1"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE)) {
      ByteBuffer mapping = file.map(FileChannel.MapMode.READ_WRITE, 0, 1).put(0, (byte) 'a');
      engine.after("full", () -> mapping.put(0, (byte) 'b'));
    }
    VolumeBackup saved = backUp("[] in-place [uploads] staged staged");
    assertEquals("changes", engine.steps.getLast());
    assertTrue(saved.getSnapshot().getAddedBytes() > 1 << 20);
  }

  @Test
  void volumeThatWasWrittenDuringItsLastBackupIsStagedImmediately() throws Exception {
    backUp("[] in-place");
    ahead = Duration.ZERO;
    engine.after("resume", () -> shell("uploads", "rm album/1"));
    backUp("[] in-place [uploads] staged");
    ahead = Duration.ofMinutes(1);
    backUp("[uploads] staged");
    backUp("[] in-place");
  }

  @Test
  void volumeWithAMountedDirectoryIsStaged() throws Exception {
    shell("uploads", "mkdir mounted ../other; mount --bind ../other mounted");
    try {
      backUp("[uploads] staged");
    } finally {
      shell("uploads", "umount mounted");
    }
  }

  @Test
  void parentThatIsGoneCausesAFullCopy() throws Exception {
    plainRestic("forget " + backUp("[] in-place").getSnapshot().getId());
    backUp("[] in-place [uploads] staged [uploads] staged");
  }
}
