package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.Swarms.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Lab;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Programs;
import dev.swarm.cli.e2e.lab.Until;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that hosts with the same bootstrap configuration form one swarm, and never a second one.
 */
@NeedsHosts
final class BootstrapIT {
  private static final Duration A_WHILE = Duration.ofSeconds(4);

  private static Path file(Lab lab) throws IOException {
    Path secret = lab.directory().resolve("secret");
    Files.writeString(secret, "0123456789abcdef0123456789abcdef\n");
    Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
    return Files.writeString(
        lab.directory().resolve("daemon.yaml"),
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
    Until.holds(
        host + " is in the swarm",
        LIMIT,
        () -> (info(host, "LocalNodeState") + " " + info(host, "ControlAvailable")).equals(wanted));
  }

  @Test
  void hostsWithSameBootstrapConfigFormExactlyOneSwarm() throws IOException {
    try (Lab lab = Lab.open("bootstrap")) {
      String file = file(lab).toString();
      Host first = lab.host("first");
      Host second = lab.host("second");
      Host third = lab.host("third");

      lab.journal().step("two of three, and one that nobody reaches");
      second.cut();
      for (Host host : List.of(third, first, second)) {
        host.daemon().start("--config-file", file);
      }
      Until.stays("nobody founds alone", A_WHILE, () -> isOutside(first) && isOutside(second));

      lab.journal().step("all three");
      second.heal();
      for (Host host : List.of(first, second, third)) {
        awaitRole(host, true);
      }
      String swarm = clusterOf(first);
      assertEquals(swarm, clusterOf(second));
      assertEquals(swarm, clusterOf(third));

      lab.journal().step("one comes later");
      Host later = lab.host("later");
      later.daemon().start("--config-file", file);
      awaitRole(later, false);

      lab.journal().step("one has lost its disk, and sees nobody at first");
      first.powerOff();
      Programs.run(List.of("rm", "-rf", first.daemon().data().toString())).ok();
      first.powerOn();
      first.cut();
      first.daemon().start("--config-file", file);
      Until.stays("it founds no second swarm", A_WHILE, () -> isOutside(first));
      first.heal();
      awaitRole(first, false);

      lab.journal().step("it takes the place of the manager that it was");
      String lost = "{{.Hostname}} {{.Status}} {{.ID}}";
      String id =
          second
              .swarm("node", "ls", "--format", lost)
              .ok()
              .lines()
              .filter(line -> line.startsWith("first Down "))
              .map(line -> line.substring("first Down ".length()))
              .findFirst()
              .orElseThrow();
      second.swarm("node", "demote", id).ok();
      awaitRole(first, true);
      assertEquals(swarm, clusterOf(first));
    }
  }
}
