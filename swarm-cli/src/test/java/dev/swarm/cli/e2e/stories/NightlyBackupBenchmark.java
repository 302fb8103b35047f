package dev.swarm.cli.e2e.stories;

import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.HelperTimeline;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Backs up a volume of uploads with default settings, after its running task has added a file of 1
 * MB. Plain {@code restic backup} saves the same directory in another repository, with its cache.
 *
 * <p>{@code -Dswarm.backup.rows} lists the volumes as FILESxKILOBYTES; the time ratio compares the
 * first two. {@code -Dswarm.backup.rounds} sets the number of backups for each median. Disk space
 * is that of the whole file system, so nothing else may write to it.
 *
 * <p>All rows share a repository, because restic calibrates the cost of each new repository's key.
 * That cost can vary by a factor of two, and is a large part of a small backup.
 */
@NeedsHosts
@NeedsRealPrograms
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class NightlyBackupBenchmark {
  private static final String ROWS =
      System.getProperty("swarm.backup.rows", "200x1000,2000x1000,100000x2");
  private static final int ROUNDS = Integer.getInteger("swarm.backup.rounds", 5);
  private static final int FILES_PER_DIRECTORY = 1000;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("nightly-backup");
  private final ScenarioLog log = lab.journal();
  private final Host node = lab.host("node");

  private record Cost(double seconds, double diskMegabytes, double downloadedMegabytes) {
    static Cost median(List<Cost> costs) {
      return new Cost(
          median(costs, Cost::seconds),
          median(costs, Cost::diskMegabytes),
          median(costs, Cost::downloadedMegabytes));
    }

    private static double median(List<Cost> costs, ToDoubleFunction<Cost> value) {
      return costs.stream().mapToDouble(value).sorted().toArray()[costs.size() / 2];
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%.2f s, %.1f MB of extra disk space, %.1f MB downloaded",
          seconds,
          diskMegabytes,
          downloadedMegabytes);
    }
  }

  @Test
  void uploadsWithOneNewFile() throws Exception {
    BackupStore store = BackupStore.start(lab);
    String volume = startService();
    store.enableS3(node).ok();
    plainRestic(store, "init");
    List<Cost> medians = new ArrayList<>();
    for (String row : ROWS.split(",", -1)) {
      Cost cost = measureRow(store, volume, row);
      medians.add(cost);
      log.atMost(row + ": MB of extra disk space", cost.diskMegabytes(), 100);
      log.atMost(row + ": downloaded MB", cost.downloadedMegabytes(), 200);
      if (medians.size() == 2) {
        double ratio = cost.seconds() / medians.getFirst().seconds();
        log.atMost(row + ": time, relative to the first row", ratio, 1.3);
      }
    }
  }

  private Cost measureRow(BackupStore store, String volume, String row) throws Exception {
    node.swarm("exec", "web", "sh", "-ec", "rm -rf /uploads/*").ok();
    fill(node.file(volume), row);
    node.run("sync", "-f", volume).ok();
    log.step(row + ": the volume is filled");
    plainRestic(store, "backup", volume);
    log.step("first backup: " + measure(() -> BackupStore.swarm(node, "backup", "run").ok()));

    List<Cost> swarm = new ArrayList<>();
    List<Cost> plain = new ArrayList<>();
    for (int round = 1; round <= ROUNDS; round++) {
      node.swarm("exec", "web", "sh", "-ec", "head -c 1000000 /dev/urandom >/uploads/new" + round)
          .ok();
      node.run("sync", "-f", volume).ok();
      try (HelperTimeline timeline = HelperTimeline.start(node)) {
        swarm.add(measure(() -> BackupStore.swarm(node, "backup", "run").ok()));
        log.step("round %d: %s%s".formatted(round, swarm.getLast(), timeline.describe()));
      }
      plain.add(measure(() -> plainRestic(store, "backup", volume)));
    }
    log.step("FIGURE %s, Swarm: %s".formatted(row, Cost.median(swarm)));
    log.step("FIGURE %s, plain restic: %s".formatted(row, Cost.median(plain)));
    return Cost.median(swarm);
  }

  /** Returns the directory of the service's volume. */
  private String startService() {
    SwarmDriver swarm = SwarmSetup.start(node);
    RealImages.restic(List.of(node));
    node.swarm(
            "service",
            "create",
            "-d",
            "--name=web",
            "--no-resolve-image",
            "--mount=src=uploads,dst=/uploads",
            "busybox",
            "sleep",
            "3600")
        .ok();
    swarm.awaitReplicas("web", 1);
    return node.docker("volume", "inspect", "-f", "{{.Mountpoint}}", "uploads").line();
  }

  private static void fill(Path volume, String row) throws IOException {
    String[] numbers = row.split("x", -1);
    int files = Integer.parseInt(numbers[0]);
    byte[] content = new byte[1000 * Integer.parseInt(numbers[1])];
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < files; i++) {
      Path directory = volume.resolve("album" + i / FILES_PER_DIRECTORY);
      if (i % FILES_PER_DIRECTORY == 0) {
        Files.createDirectory(directory);
      }
      random.nextBytes(content);
      Files.write(directory.resolve("photo" + i), content);
    }
  }

  private void plainRestic(BackupStore store, String... arguments) {
    Map<String, String> variables = new HashMap<>(BackupStore.s3Keys());
    variables.put("RESTIC_REPOSITORY", store.s3() + "-plain");
    variables.put("RESTIC_PASSWORD", "plain");
    variables.put("RESTIC_CACHE_DIR", node.disk().resolve("restic-cache").toString());
    List<String> command = Stream.concat(Stream.of("restic"), Stream.of(arguments)).toList();
    ExternalCommands.run(node.inside(command), variables, Duration.ofMinutes(10)).ok();
  }

  private Cost measure(Runnable backup) throws Exception {
    FileStore disk = Files.getFileStore(node.disk());
    long received = receivedBytes();
    long free = disk.getUnallocatedSpace();
    long leastFree = free;
    long start = System.nanoTime();
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<?> running = thread.submit(backup);
      while (!running.isDone()) {
        leastFree = Math.min(leastFree, disk.getUnallocatedSpace());
        Poller.pause(Duration.ofMillis(10));
      }
      running.get();
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    return new Cost(seconds, (free - leastFree) / 1e6, (receivedBytes() - received) / 1e6);
  }

  private long receivedBytes() {
    return Long.parseLong(
        node.run("sed", "-nE", "s/^ *eth0: *([0-9]+).*/\\1/p", "/proc/net/dev").line());
  }
}
