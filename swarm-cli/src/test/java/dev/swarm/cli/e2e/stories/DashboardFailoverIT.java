package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsBrowser;
import dev.swarm.cli.e2e.lab.NeedsPlugins;
import dev.swarm.cli.e2e.lab.NpmScriptInstaller;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestCa;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.e2e.lab.TestPlugins;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Partitions the node of a database that has a cluster volume and {@code --on-disconnect}. The
 * dashboard must show the outage until the database runs on another node, with its data.
 */
@NeedsBrowser
@NeedsPlugins
@FullSuiteOnly
final class DashboardFailoverIT {
  private static final Duration BROWSER_LIMIT = Duration.ofMinutes(5);

  private final TestEnvironment lab = TestEnvironment.open("dashboard-failover");
  private final Host manager = lab.host("manager0");
  private final Host first = lab.host("worker1");
  private final Host spare = lab.host("worker2");
  private final TestPlugins plugins = new TestPlugins(lab);
  private final SwarmDriver swarm = SwarmDriver.of(manager);

  @AfterEach
  void close() throws IOException {
    lab.close();
  }

  @Test
  @Timeout(value = 12, unit = TimeUnit.MINUTES)
  void pagesShowTheOutageUntilTheDatabaseRunsWithItsData() throws IOException {
    startSwarm();
    startDatabase();

    Path script =
        NpmScriptInstaller.install(lab, getClass(), "dashboard", "failover.js", "browser.js");
    Path log = manager.log("browser");
    Process browser =
        manager.start(
            List.of(
                "node",
                script.toString(),
                "https://127.0.0.1:8443/",
                lab.logDirectory().toString(),
                DaemonProcess.program().toString()),
            Map.of("HOME", manager.disk().toString(), "SWARM_HOST", manager.daemon().url()),
            log);
    Poller.await(
        "the pages are open",
        BROWSER_LIMIT,
        () -> !browser.isAlive() || Files.readString(log).contains("cue: partition"));
    first.partition();
    Poller.await("the browser ends", BROWSER_LIMIT, () -> !browser.isAlive());
    assertEquals(0, browser.exitValue(), Files.readString(log));

    assertEquals(List.of(), first.engine().tasks());
    String container = spare.docker("ps", "--quiet").line();
    assertEquals(
        List.of(first.name(), spare.name()),
        spare.docker("exec", container, "cat", "/data/writers").ok().lines().toList());
  }

  private void startSwarm() {
    Path certificate = manager.disk().resolve("dashboard.crt");
    Path key = manager.disk().resolve("dashboard.key");
    TestCa.selfSign(manager, "IP:127.0.0.1", certificate, key);
    List<String> dashboard =
        List.of(
            "--dashboard-addr=127.0.0.1:8443",
            "--dashboard-tlscert=" + certificate,
            "--dashboard-tlskey=" + key);
    Concurrently.forEach(
        List.of(manager, first, spare),
        host -> {
          host.engine().sharingMounts();
          host.engine().start();
          plugins.installDisks(host, "a");
          List<String> options = new ArrayList<>(host.equals(manager) ? dashboard : List.of());
          options.add("--engine=" + host.engine().url());
          host.daemon()
              .with(DockerEngine.PREFER_OFFLINE_IMAGE, "1")
              .start(options.toArray(String[]::new));
        });
    run("init --availability drain --advertise-addr " + manager.address());
    for (Host worker : List.of(first, spare)) {
      worker.swarm("join", "--token", swarm.workerToken(), swarm.endpoint()).ok();
      swarm.awaitReady(worker);
    }
    run("user enable");
    run("user create ann --role admin -o " + manager.disk().resolve("admin.pem"));
  }

  /** The spare node stays paused until the browser has seen the outage. */
  private void startDatabase() {
    run("volume create --driver disks --type mount data");
    swarm.availability(spare, "pause");
    String create =
        "service create --quiet --no-resolve-image --name shop_db --on-disconnect stop=10s"
            + " --reschedule-after 5s --stop-grace-period 1s --env NODE={{.Node.Hostname}}"
            + " --label com.docker.stack.namespace=shop"
            + " --mount type=cluster,source=data,target=/data busybox:latest sh -c";
    List<String> words = new ArrayList<>(List.of(create.split(" ")));
    words.add("echo $NODE >> /data/writers; sync; exec sleep 100000");
    manager.swarm(words.toArray(String[]::new)).ok();
  }

  private void run(String words) {
    manager.swarm(words.split(" ")).ok();
  }
}
