package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

@NeedsHosts
final class ConfigReloadIT {
  @Test
  void logLevelComesFromConfigFileAndIsReloadedOnSighup() throws IOException {
    try (TestEnvironment testEnvironment = TestEnvironment.open("options")) {
      Host host = testEnvironment.host("alone");
      Path log = host.log("swarm");
      Path file = Files.writeString(host.disk().resolve("daemon.yaml"), "log-level: debug\n");
      host.daemon().start("--engine", "none", "--config-file", file.toString());
      host.swarm("init", "--advertise-addr", host.address()).ok();
      Poller.await("it tells details", SwarmDriver.LIMIT, () -> debugLines(log) > 0);
      host.swarm("leave", "--force").ok();

      Files.writeString(file, "log-level: info\n");
      host.run("pkill", "-HUP", "-x", "java").ok();
      Poller.await(
          "it has read the file",
          SwarmDriver.LIMIT,
          () -> Files.readString(log).contains("reloaded log-level"));
      long before = debugLines(log);
      host.swarm("init", "--advertise-addr", host.address()).ok();
      assertEquals(before, debugLines(log));
    }
  }

  private static long debugLines(Path log) throws IOException {
    return Files.readAllLines(log).stream().filter(line -> line.contains(" DEBUG ")).count();
  }
}
