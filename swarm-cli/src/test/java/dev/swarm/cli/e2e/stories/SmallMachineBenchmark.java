package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.ComposeFixture;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the tutorial's project on three managers with little memory. A machine's limit ({@code
 * -Dswarm.machine.megabytes}) covers its engine, daemon, tasks and commands.
 */
@NeedsHosts
@NeedsRealPrograms
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class SmallMachineBenchmark {
  private static final long MEGABYTES = Long.getLong("swarm.machine.megabytes", 1000);
  private static final String ROWS = "2000000";

  private final Map<Host, Path> groups = new LinkedHashMap<>();
  private final Map<Host, Long> peaks = new ConcurrentHashMap<>();

  @Test
  void tutorialProjectSurvivesAVolumeMoveAndANodeLoss() throws IOException {
    long kills = counter(Path.of("/proc/vmstat"), "oom_kill");
    try (TestEnvironment lab = TestEnvironment.open("small-machines");
        ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor()) {
      List<Host> nodes = List.of(lab.host("node1"), lab.host("node2"), lab.host("node3"));
      for (Host node : nodes) {
        groups.put(node, node.limitMemory(MEGABYTES * 1_000_000));
      }
      var _ = sampler.scheduleWithFixedDelay(this::sample, 0, 100, TimeUnit.MILLISECONDS);
      Host first = nodes.getFirst();
      SwarmDriver swarm = SwarmSetup.start(first, nodes.get(1), nodes.get(2));
      first.swarm("node", "promote", "node2", "node3").ok();
      RealImages.nginx("nginx:1.28", "", nodes);
      RealImages.postgres("postgres:15", nodes);
      RealImages.restic(nodes);
      String yaml =
          Files.readString(Path.of("../docs/start/tutorial.md"))
              .split("```(yaml)?\n", -1)[1]
              .replace("!= node1", "== node3");
      Path shop =
          ComposeFixture.write(
              first.disk().resolve("shop"),
              "== site/index.html\nWelcome\n== password\nsecret\n== compose.yaml\n" + yaml);

      lab.journal().step("deploy, fill the database and back it up");
      swarm(first, "compose", "--project-directory=" + shop, "up");
      sql(
          first,
          "CREATE TABLE orders AS SELECT md5(n::text) FROM generate_series(1, " + ROWS + ") n");
      BackupStore.start(lab).enableS3(first).ok();

      lab.journal().step("move the volume");
      Files.writeString(shop.resolve("compose.yaml"), yaml.replace("node3", "node2"));
      swarm(first, "compose", "--project-directory=" + shop, "up", "--move-volumes");
      assertEquals(1, swarm.count("shop_db", nodes.get(1)));

      lab.journal().step("lose a node");
      nodes.getLast().powerOff();
      swarm.awaitStatus(nodes.getLast(), "Down");
      Poller.await(
          "the site has its replicas",
          SwarmDriver.LIMIT,
          () -> swarm.count("shop_web", first) + swarm.count("shop_web", nodes.get(1)) == 3);
      assertEquals("Welcome", first.page(nodes.get(1), 8080).strip());
      assertEquals(ROWS, sql(first, "SELECT count(*) FROM orders"));

      assertEquals(kills, counter(Path.of("/proc/vmstat"), "oom_kill"), "OOM kills");
      nodes.forEach(node ->
          lab.journal()
              .atMost(
                  "peak MB without the page cache on " + node,
                  peaks.getOrDefault(node, 0L) / 1e6,
                  (double) MEGABYTES));
    }
  }

  private static String swarm(Host host, String... words) {
    CommandResult result =
        host.run(
            Stream.concat(
                    Stream.of(DaemonProcess.program().toString(), "--host=" + host.daemon().url()),
                    Stream.of(words))
                .toArray(String[]::new));
    host.lab().journal().ran(result);
    return result.ok();
  }

  private static String sql(Host host, String statement) {
    return swarm(host, "exec", "shop_db", "psql", "-U", "postgres", "-Atc", statement).strip();
  }

  private void sample() {
    groups.forEach((host, group) ->
        peaks.merge(
            host,
            counter(
                group.resolve("memory.stat"),
                Files.exists(group.resolve("memory.max")) ? "anon|shmem" : "total_rss|total_shmem"),
            Math::max));
  }

  /** Adds up the lines of a kernel's file whose names match. */
  private static long counter(Path file, String names) {
    try (Stream<String> lines = Files.lines(file)) {
      return lines
          .map(line -> line.split(" ", 2))
          .filter(pair -> pair[0].matches(names))
          .mapToLong(pair -> Long.parseLong(pair[1]))
          .sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
