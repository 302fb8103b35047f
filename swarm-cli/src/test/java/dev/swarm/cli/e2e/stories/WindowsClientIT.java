package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.RentedMachines.url;
import static dev.swarm.cli.e2e.stories.ExecIT.type;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsWine;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.PreviousVersion;
import dev.swarm.cli.e2e.lab.RentedMachines;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.WindowsLaptop;
import dev.swarm.worker.api.SwarmVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sets up, upgrades and uses a swarm with the portable client under Wine. */
@NeedsHosts
@NeedsWine
@FullSuiteOnly
final class WindowsClientIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final ScenarioLog log =
      ScenarioLog.of(
          "windows",
          Path.of(System.getProperty("swarm.e2e.records", "target/e2e")).resolve("windows"));
  private final StringBuilder screen = new StringBuilder();
  @TempDir Path directory;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void ownerWorksFromWindows() throws Exception {
    try (RentedMachines machines = RentedMachines.boot(log, 2);
        WindowsLaptop windows = new WindowsLaptop(directory, machines, log)) {
      windows.install();
      setUp(windows);
      buildArgumentsKeepTheirQuotes(windows);
      execRunsAShellInTheConsole(windows);
      upgradeAndAddANode(windows, machines);
      unlockKeyIsNotEchoed(windows, machines);
    }
  }

  private void buildArgumentsKeepTheirQuotes(WindowsLaptop windows) throws IOException {
    log.step("build arguments");
    Path project = Files.createDirectory(directory.resolve("shop"));
    Files.writeString(project.resolve("Dockerfile"), "FROM scratch\n");
    Path file =
        Files.writeString(
            project.resolve("compose.yaml"),
            """
            services:
              web:
                build:
                  context: .
                  args: ['JSON={"a": "b\\"c"}', 'WORD="a"', 'DIRECTORY=C:\\a b\\']
            """);

    assertFalse(windows.swarm("compose -f " + WindowsLaptop.path(file) + " build").succeeded());

    for (String argument :
        List.of("JSON={\"a\": \"b\\\"c\"}", "WORD=\"a\"", "DIRECTORY=C:\\a b\\")) {
      List<String> received = windows.dockerArguments();
      assertTrue(received.stream().anyMatch(word -> word.endsWith(argument)), received::toString);
    }
  }

  private void setUp(WindowsLaptop windows) throws IOException {
    log.step("setup");
    String archive = WindowsLaptop.path(PreviousVersion.file(".tar.gz", directory));
    windows.swarm("setup prod " + url(1) + " --yes --archive " + archive).ok();
  }

  private void upgradeAndAddANode(WindowsLaptop windows, RentedMachines machines) {
    log.step("upgrade and node add");
    String archive = " --archive " + WindowsLaptop.path(PreviousVersion.current(".tar.gz"));

    windows.swarm("upgrade" + archive).ok();
    windows.swarm("node add " + url(2) + archive).ok();

    String version = machines.on(1, "swarm version").ok();
    assertFalse(version.contains(PreviousVersion.NUMBER), version);
    assertTrue(version.contains(SwarmVersion.CURRENT), version);
    assertEquals(
        List.of("Ready", "Ready"),
        windows.swarm("node ls --format {{.Status}}").ok().lines().toList());
  }

  private void execRunsAShellInTheConsole(WindowsLaptop windows) throws Exception {
    log.step("exec -it");
    windows.swarm("service create -q --no-resolve-image --name app base busybox sleep 9999").ok();
    Process console = windows.startInConsole("exec -it app busybox sh");

    awaitOutput(console, "#");
    type(console, "busybox stty size | busybox tr ' ' x\r");
    awaitOutput(console, "30x100");
    // A key arrives without Enter. Wine 8 turns Ctrl-C into the end of the input, so it is
    // untested.
    type(console, "echo waits-$((1+1)); read -n 1 key; echo got-$key\r");
    awaitOutput(console, "waits-2");
    type(console, "x");
    awaitOutput(console, "got-x");
    type(console, "exit 5\r");

    assertEquals(5, awaitExit(console), screen::toString);
  }

  private void unlockKeyIsNotEchoed(WindowsLaptop windows, RentedMachines machines)
      throws Exception {
    log.step("unlock");
    windows.swarm("update --autolock").ok();
    String key = windows.swarm("unlock-key -q").line();
    machines.on(1, "systemctl restart swarm").ok();
    Process console = windows.startInConsole("unlock");

    awaitOutput(console, "key:");
    type(console, key + "\r");

    assertEquals(0, awaitExit(console), screen::toString);
    assertFalse(screen.toString().contains(key.substring(0, 12)), "the key was echoed");
  }

  private void awaitOutput(Process console, String text) {
    Poller.await(
        text,
        LIMIT,
        () -> {
          read(console.getInputStream());
          assertTrue(screen.toString().contains(text), screen::toString);
          return true;
        });
  }

  private int awaitExit(Process console) throws IOException, InterruptedException {
    assertTrue(console.waitFor(LIMIT), screen::toString);
    read(console.getInputStream());
    return console.exitValue();
  }

  private void read(InputStream output) throws IOException {
    screen.append(new String(output.readNBytes(output.available()), UTF_8));
  }
}
