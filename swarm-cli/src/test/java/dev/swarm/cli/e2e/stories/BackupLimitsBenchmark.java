package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs backups and restores at the manual's limits, with real restic. {@code
 * -Dswarm.backup.volumes}, {@code -Dswarm.backup.snapshots} and {@code -Dswarm.backup.configs}
 * change the sizes. The largest state file needs a machine with 16 GB of memory.
 */
@NeedsHosts
@NeedsRealPrograms
@Timeout(value = 3, unit = TimeUnit.HOURS)
final class BackupLimitsBenchmark {
  private static final int VOLUMES = Integer.getInteger("swarm.backup.volumes", 1000);
  private static final int VOLUMES_PER_RESTORE = 80;
  private static final int SNAPSHOTS = Integer.getInteger("swarm.backup.snapshots", 25_000);
  private static final int CONFIGS = Integer.getInteger("swarm.backup.configs", 4300);
  private static final long VOLUME_BYTES = 200L << 20;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("backup-limits");
  private final Host node = lab.host("node");

  @Test
  void mostVolumesOfABackupAndOfARestore() throws IOException {
    SwarmDriver swarm = SwarmSetup.start(node);
    enableBackups();
    for (int first = 0; first < VOLUMES; first += VOLUMES_PER_RESTORE) {
      String stack = "s" + first;
      createService(stack, Math.min(VOLUMES_PER_RESTORE, VOLUMES - first));
      inTask(node, stack, "for volume in /v/*; do echo saved >$volume/row; done");
    }

    timed(node, "the first backup of %d volumes".formatted(VOLUMES), "backup", "run");
    inTask(node, "s0", "for volume in /v/*; do echo damaged >$volume/row; done");
    timed(node, "the restore of one stack", "volume", "restore", "--stack=s0");

    swarm.awaitReplicas("s0_app", 1);
    assertEquals(
        "saved\n".repeat(Math.min(VOLUMES, VOLUMES_PER_RESTORE)),
        inTask(node, "s0", "cat /v/*/row"));
  }

  @Test
  void mostSnapshots() throws IOException {
    SwarmDriver swarm = SwarmSetup.start(node);
    createService("few", 1);
    inTask(node, "few", "echo saved >/v/0/row");
    BackupStore store = enableBackups();
    // The last backup adds a snapshot of the volume and one of the state.
    copySnapshots(store, SNAPSHOTS - 2);

    inTask(node, "few", "echo damaged >/v/0/row");
    timed(node, "the restore of a volume", "volume", "restore", "few_0");
    swarm.awaitReplicas("few_app", 1);
    assertEquals("saved\n", inTask(node, "few", "cat /v/0/row"));

    Host spare = lab.host("spare");
    spare.engine().start();
    spare.daemon().start();
    RealImages.restic(List.of(spare));
    String from = "--from=" + store.recoveryFile();
    timed(spare, "the drill", "restore", from, "--drill", "--advertise-addr=" + spare.address());
    SwarmDriver.of(spare).awaitReplicas("few_app", 1);
    assertEquals("saved\n", inTask(spare, "few", "cat /v/0/row"));

    timed(node, "the backup that removes %d snapshots".formatted(SNAPSHOTS), "backup", "run");
    assertEquals(4, restic(store, "restic list snapshots").lines().count());
  }

  @Test
  void restoreNeedsSpaceForTheBackup() throws Exception {
    SwarmSetup.start(node);
    enableBackups();
    createService("big", 1);
    inTask(node, "big", "head -c %d /dev/urandom >/v/0/file".formatted(VOLUME_BYTES));
    timed(node, "the backup", "backup", "run");
    String data = node.docker("volume", "inspect", "-f", "{{.Mountpoint}}", "big_0").line();
    String volumes = Path.of(data, "../..").normalize().toString();

    long before = usedBytes(volumes);
    long most = before;
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<?> restore =
          thread.submit(() -> timed(node, "the restore", "volume", "restore", "big_0"));
      while (!restore.isDone()) {
        most = Math.max(most, usedBytes(volumes));
        Poller.pause(Duration.ofMillis(50));
      }
      restore.get();
    }

    double ratio = (double) (most - before) / VOLUME_BYTES;
    lab.journal().atMost("space for a restore, relative to the backup", ratio, 1.05);
    assertTrue(ratio > 0.9, "the measurement missed the download");
  }

  @Test
  void largeStateFileIsRestored() throws IOException {
    node.daemon().with("SWARM_DAEMON_JAVA_OPTS", "-Xmx12g");
    SwarmSetup.start(node);
    byte[] content = new byte[999 << 10];
    SplittableRandom random = new SplittableRandom(1);
    try (ApiClient api = new ApiClient(Endpoint.parse(node.daemon().url()))) {
      for (int i = 0; i < CONFIGS; i++) {
        random.nextBytes(content);
        var _ =
            api.post(
                RequestTarget.of("configs", "create"),
                JsonNodeFactory.instance
                    .objectNode()
                    .put("Name", "c" + i)
                    .put("Data", Base64.getEncoder().encodeToString(content)));
      }
    }
    Path file = node.disk().resolve("swarm.backup");
    String key = "--key-file=" + node.disk().resolve("backup.key");

    timed(node, "the state file", "backup", key, file.toString());
    node.swarm("leave", "--force").ok();
    timed(
        node,
        "the restore of %d MB".formatted(Files.size(file) / 1_000_000),
        "restore",
        key,
        "--advertise-addr=" + node.address(),
        file.toString());

    assertEquals(CONFIGS, node.swarm("config", "ls", "--quiet").ok().lines().count());
  }

  private BackupStore enableBackups() throws IOException {
    RealImages.restic(List.of(node));
    BackupStore store = BackupStore.start(lab);
    store.enableS3(node).ok();
    return store;
  }

  /**
   * Doubles the volume's snapshots until the repository has {@code total}. The swarm takes the
   * copies for the leftovers of failed runs.
   */
  private void copySnapshots(BackupStore store, int total) {
    restic(
        store,
        """
        second=10
        while missing=$((%d - $(restic list snapshots | wc -l))); [ $missing -gt 0 ]; do
          restic snapshots --json --tag volume=few_0 | grep -oP '"id":"\\K\\w{20}' | head -n $missing |
            xargs restic rewrite --quiet --new-time "2020-01-01 00:00:$((second += 1))"
        done
        """
            .formatted(total));
  }

  private String restic(BackupStore store, String script) {
    Map<String, String> variables = new HashMap<>(BackupStore.s3Keys());
    variables.put("RESTIC_REPOSITORY", store.s3());
    variables.put("RESTIC_CACHE_DIR", node.disk().resolve("restic-cache").toString());
    variables.put(
        "RESTIC_PASSWORD_COMMAND",
        "sed -n 's/^ *password: \"\\(.*\\)\"$/\\1/p' " + store.recoveryFile());
    List<String> command = node.inside(List.of("sh", "-ec", script));
    return ExternalCommands.run(command, variables, Duration.ofHours(1)).ok();
  }

  private void createService(String stack, int volumes) {
    String name = stack + "_app";
    List<String> words =
        new ArrayList<>(List.of("service", "create", "-d", "--init", "--no-resolve-image"));
    words.addAll(List.of("--name=" + name, "--label=com.docker.stack.namespace=" + stack));
    for (int i = 0; i < volumes; i++) {
      words.add("--mount=src=%s_%d,dst=/v/%d".formatted(stack, i, i));
    }
    words.addAll(List.of("busybox", "sleep", "100000"));
    node.swarm(words.toArray(String[]::new)).ok();
    SwarmDriver.of(node).awaitReplicas(name, 1);
  }

  private static String inTask(Host host, String stack, String script) {
    return host.swarm("exec", stack + "_app", "sh", "-ec", script).ok();
  }

  /** {@code du} fails if a file vanishes, but still prints its sum. */
  private long usedBytes(String directory) {
    List<String> command = node.inside(List.of("du", "-sB1", directory));
    String output = ExternalCommands.run(command, Map.of(), SwarmDriver.LIMIT).out();
    return Long.parseLong(output.replaceFirst("(?s)\\s.*", ""));
  }

  private void timed(Host host, String what, String... words) {
    List<String> command =
        new ArrayList<>(
            List.of(DaemonProcess.program().toString(), "--host=" + host.daemon().url()));
    command.addAll(List.of(words));
    long start = System.nanoTime();
    ExternalCommands.run(command, BackupStore.s3Keys(), Duration.ofHours(2)).ok();
    long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
    lab.journal().step("FIGURE %s: %d s".formatted(what, seconds));
  }
}
