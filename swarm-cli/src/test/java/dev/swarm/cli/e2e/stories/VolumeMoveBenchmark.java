package dev.swarm.cli.e2e.stories;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.SshHost;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Compares a volume's move between two workers with {@code tar | ssh tar} between the same hosts.
 * {@code -Dswarm.volume.megabytes} sets the size of the large file, and {@code
 * -Dswarm.volume.files} the number of small files. Each case has new daemons, so that an earlier
 * move cannot hide their memory growth.
 */
@NeedsHosts
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class VolumeMoveBenchmark {
  private static final int MEGABYTES = Integer.getInteger("swarm.volume.megabytes", 1024);
  private static final int FILES = Integer.getInteger("swarm.volume.files", 200_000);
  private static final int BLOCK_BYTES = 64 * 1024;
  private static final int SMALL_FILE_BYTES = 4096;
  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final int UNCHANGED_FILE_MEGABYTES = 16;

  private final TestEnvironment environment = TestEnvironment.open("volume-move-benchmark");
  private final ScenarioLog log = environment.journal();
  private final Host leader = environment.host("leader");
  private final Host source = environment.host("source");
  private final Host destination = environment.host("destination");
  private final SplittableRandom random = new SplittableRandom(1);

  /** The name of the current volume and of its service. */
  private String volume = "data";

  /** Fills one of the equal parts of the data with new random bytes. */
  private interface PartWriter {
    void write(int part) throws IOException;
  }

  @AfterEach
  void close() {
    environment.close();
  }

  @Test
  void oneLargeFile() throws IOException {
    measure(
        "one file of " + MEGABYTES + " MB",
        MEGABYTES * (1024 * 1024 / BLOCK_BYTES),
        block -> write("large", (long) block * BLOCK_BYTES, BLOCK_BYTES));
  }

  @Test
  void manySmallFiles() throws IOException {
    measure(FILES + " files", FILES, file -> write(file / 1000 + "/" + file, 0, SMALL_FILE_BYTES));
  }

  @Test
  void unchangedFiles() throws IOException {
    SwarmDriver swarm = SwarmSetup.start(leader, source, destination);
    var _ = outageWithUnchanged(swarm, UNCHANGED_FILE_MEGABYTES); // loads the classes
    Duration small = outageWithUnchanged(swarm, MEGABYTES);
    Duration large = outageWithUnchanged(swarm, 10 * MEGABYTES);
    log.atMost("outage with ten times the unchanged data, as a ratio", ratio(large, small), 2);
  }

  private Duration outageWithUnchanged(SwarmDriver swarm, int megabytes) throws IOException {
    volume = "unchanged-" + megabytes;
    String container = startService(swarm);
    for (int file = 0; file < megabytes / UNCHANGED_FILE_MEGABYTES; file++) {
      write("file" + file, 0, UNCHANGED_FILE_MEGABYTES << 20);
    }
    Poller.pause(Duration.ofSeconds(2)); // a move distrusts the ctime of a newer file
    Timing timing = move(container, 1, _ -> write("changed", 0, BLOCK_BYTES));
    log.step("%d MB of unchanged files: %s".formatted(megabytes, timing));
    for (String file : List.of("file0", "changed")) {
      assertEquals(-1, Files.mismatch(data(source).resolve(file), data(destination).resolve(file)));
    }
    return timing.outage();
  }

  private void measure(String what, int parts, PartWriter writer) throws IOException {
    String container = startService(SwarmSetup.start(leader, source, destination));
    for (int part = 0; part < parts; part++) {
      writer.write(part);
    }
    Duration copy = copyWithSsh();
    Instant copied = Instant.now();
    run(destination, "sync -f " + destination.disk());
    Duration synced = copy.plus(Duration.between(copied, Instant.now()));
    Map<Host, Long> residentBefore = new HashMap<>();
    for (Host node : List.of(source, destination, leader)) {
      Files.writeString(Path.of("/proc/" + node.daemon().pid(), "clear_refs"), "5"); // resets VmHWM
      residentBefore.put(node, node.daemon().kilobytes("VmRSS"));
    }

    Timing timing = move(container, parts, writer);
    Duration live = timing.live();
    Duration outage = timing.outage();

    log.step(
        "%s: tar | ssh tar and sync %d ms, copy while the task runs %d ms, outage %d ms"
            .formatted(what, synced.toMillis(), live.toMillis(), outage.toMillis()));
    log.atMost(
        what + ": time against tar | ssh tar and sync", ratio(live.plus(outage), synced), 1.5);
    log.measurement(what + ": outage with 1% changed", outage, copy.dividedBy(3));
    for (Host node : List.of(source, destination, leader)) {
      long growth = node.daemon().kilobytes("VmHWM") - residentBefore.getOrDefault(node, 0L);
      log.atMost(what + ": MB of peak memory growth on the " + node, growth / 1024.0, 64);
    }
    run(source, "diff -r %s %s".formatted(data(source), data(destination)));
  }

  private record Timing(Duration live, Duration outage) {}

  /** Moves the volume, and rewrites every hundredth part before the last pass. */
  private Timing move(String container, int parts, PartWriter writer) throws IOException {
    RequestTarget move = RequestTarget.of("swarm", "volumes", volume, "move");
    try (ApiClient api = new ApiClient(Endpoint.parse(leader.daemon().url()))) {
      Instant start = Instant.now();
      api.post(move, JsonNodeFactory.instance.objectNode().put("Destination", destination.name()));
      Duration live = Duration.between(start, awaitState(api, move, "stopping"));
      // The task ignores SIGTERM, so all changes fall between the first pass and the last.
      for (int part = 0; part < parts; part += 100) {
        writer.write(part);
      }
      source.docker("kill", container).ok();
      Instant committed = awaitState(api, move, "starting", "done");
      String stopped = source.docker("inspect", "-f", "{{.State.FinishedAt}}", container).line();
      awaitState(api, move, "done");
      return new Timing(live, Duration.between(Instant.parse(stopped), committed));
    }
  }

  /** Returns the task's container on the source. */
  private String startService(SwarmDriver swarm) {
    List.of(leader, destination).forEach(node -> swarm.availability(node, "pause"));
    leader
        .swarm(
            "service",
            "create",
            "--detach",
            "--name=" + volume,
            "--stop-grace-period=10m",
            "--mount=target=/data,source=" + volume,
            "busybox",
            "sleep",
            "100000")
        .ok();
    swarm.awaitReplicas(volume, 1);
    swarm.availability(destination, "active");
    return ExampleDatabase.container(source, volume);
  }

  /** Flushes the disk first, so that the copy does not pay for earlier writes. */
  private Duration copyWithSsh() throws IOException {
    SshHost server = SshHost.start(destination);
    server.knownTo(source);
    Path target = Files.createDirectory(destination.disk().resolve("copy"));
    run(source, "sync -f " + data(source));
    Instant start = Instant.now();
    run(
        source,
        "tar -C %s -c . | ssh -i %s %s tar -C %s -x"
            .formatted(data(source), server.key(), server.url(), target));

    return Duration.between(start, Instant.now());
  }

  private static Instant awaitState(ApiClient api, RequestTarget target, String... states)
      throws IOException {
    while (true) {
      JsonNode move = api.get(target);
      if (List.of(states).contains(move.path("State").asText())) {
        return Instant.now();
      }
      assertFalse(move.path("Ended").asBoolean(), move::toString);
      Poller.pause(Duration.ofMillis(25));
    }
  }

  private void write(String name, long position, int length) throws IOException {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    Path file = data(source).resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    try (FileChannel channel = FileChannel.open(file, CREATE, WRITE)) {
      channel.write(ByteBuffer.wrap(bytes), position);
    }
  }

  private static void run(Host host, String script) {
    List<String> command = host.inside(List.of("bash", "-o", "pipefail", "-c", script));
    ExternalCommands.run(command, Map.of(), LIMIT).ok();
  }

  private Path data(Host node) {
    return node.disk().resolve("engine/volumes/" + volume + "/_data");
  }

  private static double ratio(Duration dividend, Duration divisor) {
    return dividend.toNanos() / (double) divisor.toNanos();
  }
}
