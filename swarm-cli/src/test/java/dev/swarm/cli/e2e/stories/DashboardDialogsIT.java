package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsBrowser;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NpmScriptInstaller;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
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

/** Tests in Chromium, on three managers, that a dialog's action does what it showed, and once. */
@NeedsBrowser
@NeedsHosts
@FullSuiteOnly
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class DashboardDialogsIT {
  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final String CUE = "cue: the leader loses power";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("dashboard-dialogs");
  private final Host dashboard = lab.host("h1");
  private final Host leader = lab.host("h3");
  private final List<Host> followers = List.of(dashboard, lab.host("h2"));

  @Test
  void drainsMatchTheirPreviewsAndActionsSurviveAnElection() throws IOException {
    startSwarm();
    Path script =
        NpmScriptInstaller.install(lab, getClass(), "dashboard", "dialogs.js", "browser.js");
    String link = startDashboard();

    lab.journal().step("the browser");
    Path log = dashboard.log("browser");
    Path poweredOff = dashboard.disk().resolve("powered-off");
    Process browser =
        dashboard.start(
            List.of(
                "node",
                script.toString(),
                link,
                lab.logDirectory().toString(),
                DaemonProcess.program().toString(),
                poweredOff.toString()),
            Map.of("HOME", dashboard.disk().toString(), "SWARM_HOST", dashboard.daemon().url()),
            log);
    Poller.await("the cue", LIMIT, () -> Files.readString(log).contains(CUE) || !browser.isAlive());
    assertTrue(browser.isAlive(), Files.readString(log));

    lab.journal().step("the leader loses power");
    leader.powerOff();
    Files.createFile(poweredOff);
    Poller.await("the browser ends", LIMIT, () -> !browser.isAlive());
    assertEquals(0, browser.exitValue(), Files.readString(log));
  }

  private void startSwarm() {
    Concurrently.forEach(
        List.of(leader, followers.getFirst(), followers.getLast()),
        host -> {
          host.engine().start();
          host.daemon().start("--engine=" + host.engine().url());
        });
    leader.swarm("init", "--advertise-addr", leader.address()).ok();
    SwarmDriver swarm = SwarmDriver.of(leader);
    for (Host host : followers) {
      host.swarm("join", "--token", swarm.workerToken(), swarm.endpoint()).ok();
      swarm.awaitReady(host);
      leader.swarm("node", "promote", host.name()).ok();
    }
  }

  /** Returns the link that signs a browser in. */
  private String startDashboard() throws IOException {
    Path links = dashboard.log("dashboard");
    dashboard.start(
        List.of(DaemonProcess.program().toString(), "dashboard", "-H", dashboard.daemon().url()),
        Map.of(),
        links);
    Poller.await("it prints a link", LIMIT, () -> Files.readString(links).contains("?key="));
    return Files.readString(links).strip();
  }
}
