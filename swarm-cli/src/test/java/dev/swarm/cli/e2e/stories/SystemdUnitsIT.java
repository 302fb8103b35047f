package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.DebianPackage;
import dev.swarm.cli.e2e.lab.DisposableDebian;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsPackaging;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@NeedsPackaging
@FullSuiteOnly
final class SystemdUnitsIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static final String OPTIONS =
      """
      runtime: [process]
      process-user: nobody
      listen-addr: 127.0.0.1:2377
      """;

  private final ScenarioLog scenarioLog =
      ScenarioLog.of(
          "units",
          Path.of(System.getProperty("swarm.e2e.records", "target/e2e"))
              .toAbsolutePath()
              .resolve("units"));

  @Test
  void systemdRestartsDaemonAndTasksSurviveKillUpgradeAndStop() throws Exception {
    try (DisposableDebian system = DisposableDebian.boot(scenarioLog)) {
      scenarioLog.step("install");
      Files.createDirectories(system.file("/etc/swarm/daemon.d"));
      Files.writeString(system.file("/etc/swarm/daemon.d/here.yaml"), OPTIONS);
      DebianPackage.install(system);
      // The unit has Type=notify, so it is active only after the daemon reports readiness.
      assertEquals("active", state(system, "swarm.service"));
      assertEquals("enabled", system.run("systemctl", "is-enabled", "swarm.socket").line());
      system.run("swarm", "init", "--advertise-addr", "127.0.0.1").ok();
      system
          .run(
              "swarm", "service", "create", "-q", "--name", "a", "--runtime=process", "sleep", "9d")
          .ok();
      String task = task(system);

      scenarioLog.step("the daemon is killed");
      String first = daemon(system);
      system.run("systemctl", "kill", "--kill-whom=main", "--signal=KILL", "swarm.service").ok();
      Poller.await("another one runs", LIMIT, () -> isBack(system, first));

      scenarioLog.step("an upgrade");
      String second = daemon(system);
      DebianPackage.install(system);
      assertTrue(isBack(system, second));
      Poller.await("the task is known", LIMIT, () -> replicas(system).equals("1/1"));
      assertEquals(task, task(system));

      scenarioLog.step("the engine asks for its network driver while no daemon runs");
      system.run("systemctl", "stop", "swarm.service").ok();
      assertEquals(task, task(system));
      assertEquals("inactive", state(system, "swarm.service"));
      // The error comes from the daemon: such networks must be created through its own API.
      system
          .run("docker", "network", "create", "--driver", "swarm", "n")
          .assertRejected("through the swarm daemon's socket");
      Poller.await("it is up", LIMIT, () -> isBack(system, "0"));

      scenarioLog.step("the engine is stopped, and its socket is not");
      // A call that is under way when the stop begins still starts the engine again.
      Poller.await(
          "the engine has stopped",
          LIMIT,
          () ->
              system
                  .run(
                      "sh",
                      "-c",
                      "systemctl stop docker.service; swarm info; systemctl is-active"
                          + " docker.service")
                  .out()
                  .endsWith("inactive\n"));
      Poller.assertStaysTrue(
          "the engine stays stopped",
          Duration.ofSeconds(4), // two attempts to read the engine's events
          () -> state(system, "docker.service").equals("inactive"));
      system.run("systemctl", "start", "docker.service").ok();
      system.run("swarm", "network", "ls").ok();

      scenarioLog.step("purge");
      system.run("swarm", "service", "rm", "a").ok();
      system.run("swarm", "leave", "--force").ok();
      system.run("dpkg", "--purge", "swarm").ok();
      assertEquals("", system.run("systemctl", "--failed", "--quiet").line());
      assertEquals("inactive", state(system, "swarm.service"));
      assertFalse(Files.exists(system.file("/run/docker/plugins/swarm.sock")));
      assertEquals("active", state(system, "docker.service"));
    }
  }

  private static String state(DisposableDebian system, String unit) {
    return system.run("systemctl", "is-active", unit).out().strip();
  }

  private static String task(DisposableDebian system) {
    return system.run("pgrep", "-x", "sleep").line();
  }

  private static String daemon(DisposableDebian system) {
    return system.run("systemctl", "show", "--property=MainPID", "--value", "swarm.service").line();
  }

  private static boolean isBack(DisposableDebian system, String before) {
    return state(system, "swarm.service").equals("active") && !daemon(system).equals(before);
  }

  private static String replicas(DisposableDebian system) {
    return system.run("swarm", "service", "ls", "--format", "{{.Replicas}}").line();
  }
}
