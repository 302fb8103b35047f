package dev.swarm.worker.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.core.api.Clock;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.testing.TestSuite;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupRepository;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeRestore;
import dev.swarm.worker.os.files.Inodes;
import dev.swarm.worker.os.files.TestTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each snapshot that the real restic restores must equal its volume at the time of the pause. */
@Tag("root")
@Timeout(300)
class IncrementalBackupTest {
  /** Moves money between two accounts for each line of input, through one lasting mapping. */
  private static final String TELLER =
      """
      import mmap, sys
      with open(sys.argv[1], "r+b") as file:
          accounts = memoryview(mmap.mmap(file.fileno(), 0)).cast("q")
      for line in sys.stdin:
          accounts[0] -= 7
          accounts[-1] += 7
          print("done", flush=True)
      """;

  /** Creates, renames and removes files, and appends to a log, until it is killed. */
  private static final String UPLOADER =
      """
      import itertools, os, time
      log = open("log", "ab", 0)
      print("started", flush=True)
      for n in itertools.count():
          with open(f"part{n}", "w") as file:
              file.write("content")
          os.rename(f"part{n}", f"upload{n}")
          if n >= 100:
              os.remove(f"upload{n - 100}")
          log.write(b"uploaded\\n")
          time.sleep(0.001)
      """;

  /** Makes all files old enough for a stamp. */
  private static final Clock AHEAD =
      new Clock() {
        @Override
        public Instant now() {
          return new SystemClock().now().plusSeconds(60);
        }

        @Override
        public long nanoTime() {
          return 0;
        }
      };

  @TempDir Path root = Path.of("");
  private final Random random = new Random(1);
  private final Deque<AutoCloseable> cleanUp = new ArrayDeque<>();
  private LocalBackupEngine engine = new LocalBackupEngine(root);
  private Path data = root;
  private String name = "data";
  private String atPause = "";

  /** Creates a repository, and a volume on a disk of 400 MiB. */
  private void start(String fileSystem, String... options) throws Exception {
    assumeTrue(TestSuite.FULL && TestTrees.ROOT, "needs the full suite and root");
    String programs = "command -v restic && command -v mkfs." + fileSystem;
    assumeTrue(
        new ProcessBuilder("sh", "-c", programs).start().waitFor() == 0,
        "needs restic and mkfs." + fileSystem);
    shell(
        root,
        "mkdir disk; truncate -s 400M image; mkfs.%s -q %s image; mount -o loop image disk"
            .formatted(fileSystem, String.join(" ", options)));
    cleanUp.push(() -> shell(root, "umount --lazy disk"));
    engine = new LocalBackupEngine(root.resolve("disk"));
    data = NodeVolumes.directory(engine.create(name, Map.of()));
    Files.write(data.resolve("accounts"), new byte[1 << 20]);
    TestTrees.write(data.resolve("photo"), 0, 300_001, random);
    plainRestic("init");
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable step : cleanUp) {
      step.close();
    }
  }

  private static void shell(Path directory, String script) throws Exception {
    TestTrees.run(directory, "sh", "-ec", script);
  }

  private void plainRestic(String command) throws Exception {
    shell(root, "RESTIC_PASSWORD=secret restic --no-cache -r repository " + command);
  }

  private Restic restic() {
    String url = root.resolve("repository").toString();
    return new Restic(
        engine,
        BackupRepository.newBuilder().setUrl(url).setPassword("secret").setSwarmId("swarm").build(),
        progress -> {});
  }

  private NodeVolumes volumes() {
    return new NodeVolumes(
        engine, new NodeMarks(new MarkFiles(engine), random), TestGuards.withoutRecords());
  }

  private VolumeBackup backUp(String steps) throws Exception {
    return backUp(steps, () -> {});
  }

  private VolumeBackup backUp(String steps, LocalBackupEngine.Action afterPause) throws Exception {
    engine.steps.clear();
    engine.after(
        "resume",
        () -> {
          atPause = TestTrees.describe(data);
          afterPause.run();
        });
    BackupJob job =
        BackupJob.newBuilder()
            .setTag("run")
            .addVolumes(VolumeBackup.newBuilder().setName(name))
            .build();
    try (VolumeSaver saver = new VolumeSaver(volumes(), restic(), job, AHEAD, NodeThreads::start)) {
      VolumeBackup saved = saver.save().getFirst();
      String taken = String.join(" ", engine.steps).replace("pause resume", "pause");
      assertTrue(taken.matches(steps), taken);
      Path restored = Files.createTempDirectory(root, "restored");
      restic().restore(saved.getSnapshot(), restored);
      assertEquals(atPause, TestTrees.describe(restored.resolve("data")));
      return saved;
    }
  }

  private final class Teller implements AutoCloseable {
    private final Process process;

    Teller() throws IOException {
      process = new ProcessBuilder("python3", "-c", TELLER, data + "/accounts").start();
      cleanUp.push(this);
    }

    void transfer() throws IOException {
      process.outputWriter().append('\n').flush();
      assertEquals("done", process.inputReader().readLine());
    }

    @Override
    public void close() {
      process.destroyForcibly().onExit().join();
    }
  }

  @Test
  void unchangedFilesOfAllKindsComeFromTheParent() throws Exception {
    start("ext4");
    TestTrees.populate(data);
    Files.delete(data.resolve("soft-again")); // restic restores no hard link to a symbolic link
    long diskBytes = backUp("pause full").getSnapshot().getDiskBytes();
    shell(data, "echo new >upload; rm read-only; mv d*d renamed; rm hard");
    assertTrue(backUp("pause changes").getSnapshot().getDiskBytes() > diskBytes * 0.9);
    shell(
        data,
        "chmod 600 photo; ln upload link; touch -r upload time; echo NEW >upload; touch -r time"
            + " upload");
    backUp("pause temporary changes");
    backUp("pause changes");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs"})
  void noTransferThroughAMappingIsMissed(String fileSystem) throws Exception {
    start(fileSystem);
    Teller teller = new Teller();
    teller.transfer();
    backUp("pause full");

    // These pages were already dirty when the first backup started.
    teller.transfer();
    teller.close();
    backUp("pause changes");

    // A mapping lasts from just before the pause until just after it. Its second transfer finds
    // dirty pages.
    List<Teller> woken = new ArrayList<>();
    engine.after(
        "pause",
        () -> {
          woken.add(new Teller());
          woken.getFirst().transfer();
        });
    backUp(
        "pause changes",
        () -> {
          woken.getFirst().transfer();
          woken.getFirst().close();
        });
    backUp("pause (temporary )?changes");
  }

  @Test
  void hostPathWithoutRoomForACopyIsSavedWhileItChanges() throws Exception {
    start("ext4");
    name = data.toString();
    shell(data, "for n in $(seq 15); do fallocate -l 10M video$n; done");
    Teller teller = new Teller();
    teller.transfer();
    engine.after("seed", teller::transfer);
    engine.after("pause", () -> shell(data, "echo new >upload; rm video1"));
    VolumeBackup first = backUp("seed pause temporary changes", () -> shell(data, "rm video2"));
    try (VolumeRestorer trial = new VolumeRestorer(volumes(), restic())) {
      trial.test(List.of(VolumeRestore.newBuilder().setName(name).setBackup(first).build()));
    }
    engine.after("pause", () -> shell(data, "echo new >second-upload"));
    backUp("pause changes");
  }

  @ParameterizedTest
  @ValueSource(strings = {"xfs", "btrfs"})
  void reflinksNeedNoRoomAndHaveTheLastTransfer(String fileSystem) throws Exception {
    start(fileSystem);
    shell(
        data,
        "for n in $(seq 13); do head -c 10M /dev/zero >table$n; done; chmod 4755 photo; sync -f .");
    Teller teller = new Teller();
    teller.transfer();
    engine.after("pause", teller::transfer);
    backUp("pause full", teller::transfer);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void dataWithMostOfTheInodesIsSavedAndLeavesTheRestToTheTasks(boolean hostPath) throws Exception {
    start("ext4", "-N", "4000");
    name = hostPath ? data.toString() : name;
    shell(data, "mkdir mail; cd mail; for n in $(seq 2800); do echo $n >$n; done");
    long free = Inodes.of(data.toString()).free();
    LocalBackupEngine.Action check =
        () -> assertTrue(Inodes.of(data.toString()).free() > free - 50);
    engine.after("pause", () -> shell(data, "echo new >upload"));
    VolumeBackup first = backUp("pause full", check);
    engine.after("pause", () -> shell(data, "rm mail/1; echo new >mail/2"));
    backUp("pause changes", check);
    try (VolumeRestorer trial = new VolumeRestorer(volumes(), restic())) {
      trial.test(List.of(VolumeRestore.newBuilder().setName(name).setBackup(first).build()));
    }
    shell(root, "! grep $PWD/disk/ /proc/mounts");
  }

  @Test
  void imageOfAKilledDaemonIsRemovedWithItsStagingVolume() throws Exception {
    start("ext4");
    volumes().reserve(name, 0).moveToImage(1 << 20, 100);
    volumes().removeLeftovers();
    shell(root, "! grep $PWD/disk/ /proc/mounts");
    assertEquals(1, engine.list().size());
  }

  @ParameterizedTest
  @EnumSource(names = {"PAUSE", "STOP"})
  void hostPathIsSavedWhileAProgramCreatesFilesAndIsRestoredWithItsAcls(VolumeBackup.Mode mode)
      throws Exception {
    start("ext4");
    name = data.toString();
    shell(data, "for n in $(seq 500); do echo $n >old$n; done");
    TestTrees.setAcls(data, 1001);
    String acls = TestTrees.acls(data);
    Process writer = new ProcessBuilder("python3", "-c", UPLOADER).directory(data.toFile()).start();
    cleanUp.push(() -> writer.destroyForcibly().onExit().join());
    assertEquals("started", writer.inputReader().readLine());
    BackupJob job =
        BackupJob.newBuilder()
            .setTag("run")
            .addVolumes(VolumeBackup.newBuilder().setName(name).setMode(mode))
            .build();
    List<VolumeRestore> restores = new ArrayList<>();
    try (VolumeSaver saver =
        new VolumeSaver(volumes(), restic(), job, new SystemClock(), NodeThreads::start)) {
      restores.add(
          VolumeRestore.newBuilder()
              .setName(name)
              .setKeepAs("kept")
              .setBackup(saver.save().getFirst())
              .build());
    }
    assertTrue(writer.isAlive());
    writer.destroyForcibly().waitFor();
    TestTrees.setAcls(data, 1002);
    try (VolumeRestorer restorer = new VolumeRestorer(volumes(), restic())) {
      restorer.download(restores);
      assertEquals(List.of(name), restorer.install(restores));
    }
    shell(data, "for n in $(seq 500); do read line <old$n; [ $line = $n ]; done");
    assertEquals(acls, TestTrees.acls(data));
  }

  @Test
  void snapshotOfAnInterruptedJobIsNoParent() throws Exception {
    start("ext4");
    backUp("pause full");
    shell(data, "echo one >upload; touch -r photo upload");
    engine.after(
        "changes",
        () -> {
          throw new IOException("interrupted");
        });
    assertThrows(IllegalStateException.class, () -> backUp(""));
    shell(data, "echo two >upload; touch -r photo upload");
    backUp("pause changes");
  }

  @Test
  void parentThatIsGoneOrLacksDataCausesAFullCopy() throws Exception {
    start("ext4");
    plainRestic("forget " + backUp("pause full").getSnapshot().getId());
    backUp("pause changes pause full");

    shell(root, "rm $(ls -S repository/data/*/* | head -1)");
    plainRestic("repair index");
    backUp("pause changes pause full");
  }

  @Test
  void placeholderThatResticReadsCausesAFullCopy() throws Exception {
    start("ext4");
    backUp("pause full");
    backUp(
        "pause changes pause full",
        () -> shell(root, "touch disk/swarm-staging-*/_data/data/photo"));
    assertEquals(2, restic().list("run").size(), "the snapshot with zeros must be gone");
  }
}
