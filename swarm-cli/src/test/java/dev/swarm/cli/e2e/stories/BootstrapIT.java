package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

@NeedsHosts
@FullSuiteOnly
final class BootstrapIT {
  private static final Duration A_WHILE = Duration.ofSeconds(4);

  private static Path file(TestEnvironment testEnvironment) throws IOException {
    Path secret = testEnvironment.directory().resolve("secret");
    Files.writeString(secret, "0123456789abcdef0123456789abcdef\n");
    Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
    return Files.writeString(
        testEnvironment.directory().resolve("daemon.yaml"),
        """
        engine: none
        runtime: [process]
        process-user: nobody
        bootstrap:
          expect: 3
          peers: [10.89.0.1, 10.89.0.2, 10.89.0.3]
          secret-file: %s
        """
            .formatted(secret));
  }

  private static String info(Host host, String field) {
    return host.swarm("info", "--format", "{{.Swarm." + field + "}}").line();
  }

  /** Returns the root CA certificate, which identifies the manager's swarm. */
  private static String clusterOf(Host host) {
    return host.swarm("ca").ok();
  }

  private static boolean isOutside(Host host) {
    return info(host, "LocalNodeState").equals("inactive");
  }

  private static void awaitRole(Host host, boolean manager) {
    String wanted = "active " + manager;
    Poller.await(
        host + " is in the swarm",
        LIMIT,
        () -> (info(host, "LocalNodeState") + " " + info(host, "ControlAvailable")).equals(wanted));
  }

  @Test
  void hostsWithSameBootstrapConfigFormExactlyOneSwarm() throws IOException {
    try (TestEnvironment testEnvironment = TestEnvironment.open("bootstrap")) {
      String file = file(testEnvironment).toString();
      Host first = testEnvironment.host("first");
      Host second = testEnvironment.host("second");
      Host third = testEnvironment.host("third");

      testEnvironment.journal().step("two of three, and one that nobody reaches");
      second.partition();
      for (Host host : List.of(third, first, second)) {
        host.daemon().start("--config-file", file);
      }
      Poller.assertStaysTrue(
          "nobody founds alone", A_WHILE, () -> isOutside(first) && isOutside(second));

      testEnvironment.journal().step("all three");
      second.heal();
      for (Host host : List.of(first, second, third)) {
        awaitRole(host, true);
      }
      String swarm = clusterOf(first);
      assertEquals(swarm, clusterOf(second));
      assertEquals(swarm, clusterOf(third));

      testEnvironment.journal().step("one comes later");
      Host later = testEnvironment.host("later");
      later.daemon().start("--config-file", file);
      awaitRole(later, false);

      testEnvironment.journal().step("one has lost its disk, and sees nobody at first");
      first.powerOff();
      ExternalCommands.run(List.of("rm", "-rf", first.daemon().data().toString())).ok();
      first.powerOn();
      first.partition();
      first.daemon().start("--config-file", file);
      Poller.assertStaysTrue("it founds no second swarm", A_WHILE, () -> isOutside(first));
      first.heal();

      testEnvironment.journal().step("it takes the place of the manager that it was");
      awaitRole(first, true);
      assertEquals(swarm, clusterOf(first));
      Poller.await(
          "its former node is removed",
          LIMIT,
          () -> !second.swarm("node", "ls").ok().contains("Down"));
    }
  }
}
