package dev.swarm.cli.e2e.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.testing.TestSuite;
import dev.swarm.worker.engine.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs generated projects under Docker Compose on one engine, and under Swarm on two nodes. {@code
 * -Dcompose.seeds=1-60} chooses the seeds.
 */
@NeedsHosts
@NeedsDockerCompose
final class ComposeDifferentialIT {
  private static final int CONCURRENT_SEEDS = 3;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("compose-differential");
  private final Host laptop = lab.host("laptop");
  private final Host manager = lab.host("manager0");
  private final Host worker = lab.host("worker0");
  private final List<SeedCoverage> coverage = new CopyOnWriteArrayList<>();

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void containersSeeTheSameUnderBothPrograms() throws Exception {
    start();
    List<Callable<String>> runs = new ArrayList<>();
    for (String range :
        System.getProperty("compose.seeds", TestSuite.FULL ? "1-12" : "1-3").split(",", -1)) {
      String[] ends = range.split("-", -1);
      LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]))
          .forEach(seed -> runs.add(() -> run(seed)));
    }
    List<String> failures = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_SEEDS)) {
      for (Future<String> run : threads.invokeAll(runs)) {
        failures.add(run.get());
      }
    }
    assertEquals("", String.join("", failures));
    System.out.println(coverage);
    assertEquals(Optional.empty(), SeedCoverage.shortfall(coverage));
  }

  private void start() throws IOException {
    laptop.engine().start();
    List.of(manager, worker)
        .forEach(node -> node.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1"));
    SwarmSetup.start(manager, worker);
    manager.swarm("user", "enable").ok();
    manager
        .swarm(
            "user",
            "create",
            "admin",
            "--role=admin",
            "--output=" + laptop.disk().resolve("admin.pem"))
        .ok();
    Path context =
        ComposeFixture.write(
            laptop.disk().resolve("image"),
            "== Dockerfile\n"
                + "FROM busybox\n"
                + "COPY Dockerfile /uploads/from-image\n"
                + "VOLUME /uploads\n");
    for (Host host : List.of(laptop, manager, worker)) {
      host.docker("build", "-t", GeneratedProject.IMAGE_WITH_VOLUME, context.toString()).ok();
    }
  }

  /** Returns the failure, if any. */
  private String run(long seed) throws IOException {
    String name = "seed" + seed;
    ProjectSite reference =
        new ProjectSite(
            laptop,
            List.of("docker-compose"),
            Files.createDirectories(laptop.disk().resolve("reference")).resolve(name),
            List.of(laptop));
    ProjectSite swarm =
        new ProjectSite(
            laptop,
            List.of(
                DaemonProcess.program().toString(),
                "--credential=" + laptop.disk().resolve("admin.pem"),
                "compose"),
            Files.createDirectories(laptop.disk().resolve("swarm")).resolve(name),
            List.of(manager, worker));
    String failure = "";
    try {
      DifferentialRun run = new DifferentialRun(seed, reference, swarm);
      coverage.add(new SeedCoverage(seed, run.run()));
      Files.write(lab.logDirectory().resolve(name + ".steps"), run.history());
    } catch (AssertionError | IOException | RuntimeException e) {
      failure = "\n" + name + ": " + e;
      Files.writeString(lab.logDirectory().resolve(name + ".failure"), failure);
    }
    return failure;
  }
}
