package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsBrowser;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.NpmScriptInstaller;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestCa;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Restores a lost node's volume in Chromium, and resolves the conflict after the node's return. */
@NeedsHosts
@NeedsBrowser
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class DashboardConflictIT {
  @AutoClose private final TestEnvironment lab = TestEnvironment.open("dashboard-conflict");
  private final Host manager = lab.host("manager");
  private final Host worker = lab.host("worker");

  @Test
  void conflictAfterARestoreIsMarkedGuardedAndResolved() throws IOException {
    Path script =
        NpmScriptInstaller.install(lab, getClass(), "dashboard", "conflict.js", "browser.js");
    SwarmDriver swarm = startSwarm();
    startDatabaseOnTheWorker(swarm);
    addRow("one");
    BackupStore store = BackupStore.start(lab);
    store.enableS3(manager).ok();
    addRow("two");
    BackupStore.swarm(manager, "backup", "run").ok();
    addRow("three");

    lab.journal().step("restore the lost node's volume");
    worker.powerOff();
    swarm.awaitStatus(worker, "Down");
    browse(script, "restore");
    awaitRows(manager, "one");
    addRow("four");
    BackupStore.swarm(manager, "backup", "run").ok();

    lab.journal().step("the node returns");
    worker.powerOn();
    worker.engine().start();
    worker.daemon().start();
    Poller.await("the copies conflict", SwarmDriver.LIMIT, this::hasConflict);
    manager
        .swarm("volume", "move", "--from=worker", "shop_data", "manager")
        .assertRejected("conflicts with another");
    manager
        .swarm("volume", "rm", "--node=worker", "shop_data")
        .assertRejected("writes that no other copy has");

    lab.journal().step("keep the returned copy");
    browse(script, "resolve");
    awaitRows(manager, "one two three");
    assertFalse(hasConflict());

    lab.journal().step("lose both machines before the chosen copy has another backup");
    manager.powerOff();
    worker.powerOff();
    Host spare = restoreOnNewMachine(store);
    awaitRows(spare, "one two");
  }

  private Host restoreOnNewMachine(BackupStore store) {
    Host spare = lab.host("spare");
    spare.engine().start();
    spare.daemon().start("--engine=" + spare.engine().url());
    RealImages.restic(List.of(spare));
    BackupStore.swarm(
            spare,
            "restore",
            "--from=" + store.recoveryFile(),
            "--advertise-addr=" + spare.address(),
            "--nodes=1")
        .ok();
    return spare;
  }

  private SwarmDriver startSwarm() {
    Path certificate = manager.disk().resolve("dashboard.crt");
    Path key = manager.disk().resolve("dashboard.key");
    TestCa.selfSign(manager, "IP:127.0.0.1", certificate, key);
    List<Host> hosts = List.of(manager, worker);
    Concurrently.forEach(hosts, host -> host.engine().start());
    worker.daemon().start("--engine=" + worker.engine().url());
    manager
        .daemon()
        .start(
            "--engine=" + manager.engine().url(),
            "--dashboard-addr=127.0.0.1:8443",
            "--dashboard-tlscert=" + certificate,
            "--dashboard-tlskey=" + key);
    manager.swarm("init", "--advertise-addr", manager.address()).ok();
    SwarmDriver swarm = SwarmDriver.of(manager);
    worker.swarm("join", "--token", swarm.workerToken(), swarm.endpoint()).ok();
    swarm.awaitReady(worker);
    RealImages.restic(hosts);
    manager.swarm("user", "enable").ok();
    String credential = manager.disk().resolve("admin.pem").toString();
    manager.swarm("user", "create", "owner", "--role", "admin", "-o", credential).ok();
    return swarm;
  }

  private void startDatabaseOnTheWorker(SwarmDriver swarm) {
    swarm.availability(manager, "pause");
    manager
        .swarm(
            "service",
            "create",
            "-d",
            "--name=shop_db",
            "--label=com.docker.stack.namespace=shop",
            "--init",
            "--no-resolve-image",
            "--mount=src=shop_data,dst=/data,volume-label=dev.swarm.volume.backup=live",
            "busybox",
            "sleep",
            "3600")
        .ok();
    swarm.awaitReplicas("shop_db", 1);
    swarm.availability(manager, "active");
  }

  private void browse(Path script, String half) throws IOException {
    Path log = manager.log("browser-" + half);
    Process browser =
        manager.start(
            List.of(
                "node",
                script.toString(),
                "https://127.0.0.1:8443/",
                lab.logDirectory().toString(),
                half),
            Map.of("HOME", manager.disk().toString()),
            log);
    Poller.await("the browser ends", Duration.ofMinutes(6), () -> !browser.isAlive());
    assertEquals(0, browser.exitValue(), Files.readString(log));
  }

  private boolean hasConflict() {
    return manager.swarm("health").out().contains("volume shop_data has conflicting copies");
  }

  private void addRow(String row) {
    manager.swarm("exec", "shop_db", "sh", "-ec", "echo " + row + " >>/data/rows; sync").ok();
  }

  private static void awaitRows(Host host, String rows) {
    Poller.await(
        "the database has the rows " + rows,
        SwarmDriver.LIMIT,
        () -> {
          String file = host.swarm("exec", "shop_db", "cat", "/data/rows").out();
          return file.strip().replace('\n', ' ').equals(rows);
        });
  }
}
