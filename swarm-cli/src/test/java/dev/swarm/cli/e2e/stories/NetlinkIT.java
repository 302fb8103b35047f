package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * The daemon falls back to {@code ip}, {@code bridge} and {@code nft} if netlink fails, so working
 * traffic alone does not show that netlink works. This test also records what those programs get.
 */
@NeedsHosts
@FullSuiteOnly
final class NetlinkIT {
  private static final String RECORDER =
      """
      #!/bin/sh
      PATH=/usr/sbin:/usr/bin:/sbin:/bin
      case "$*" in
        *" -") tee -a 'FILE' | "${0##*/}" "$@" ;;
        *) exec "${0##*/}" "$@" ;;
      esac
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("netlink");
  private final Host manager = lab.host("manager");
  private final Host worker = lab.host("worker");

  @Test
  void tasksAreReplacedOnAnOverlayWithoutRunningAProgram() throws IOException {
    Path batches = recordBatches();
    SwarmDriver swarm = SwarmSetup.start(manager, worker);
    SharedOverlayFixture.create(manager);
    // Keeps the network on both nodes while the web tasks are replaced.
    SharedOverlayFixture.onEachNode(manager, "idle", "busybox", "sleep", "100000");
    swarm.awaitReplicas("idle", 2);
    awaitTraffic();
    assertTrue(Files.readString(batches).contains("vxlan"), "the recorder missed the set-up");
    Files.writeString(batches, "");
    String before = SharedOverlayFixture.container(manager, "{{.ID}}");

    manager.swarm("service", "update", "--force", "--update-monitor=1s", "web").ok();

    assertNotEquals(before, SharedOverlayFixture.container(manager, "{{.ID}}"));
    awaitTraffic();
    // The periodic audit only reads.
    assertEquals(
        List.of(),
        Files.readAllLines(batches).stream().filter(line -> !line.matches("\\w+ show.*")).toList());
  }

  /** Replaces the programs on the manager, and returns the file that receives their input. */
  private Path recordBatches() throws IOException {
    Path batches = manager.log("batches");
    Path programs = Files.createDirectory(manager.disk().resolve("programs"));
    for (String name : List.of("ip", "bridge", "nft")) {
      Path script =
          Files.writeString(programs.resolve(name), RECORDER.replace("FILE", batches.toString()));
      assertTrue(script.toFile().setExecutable(true));
    }
    manager.run("mount", "--bind", programs.toString(), "/usr/local/sbin").ok();
    manager.daemon().with("PATH", "/usr/local/sbin:" + System.getenv("PATH"));
    return batches;
  }

  /** Waits until the tasks reach each other, and the VIP leads to each of them. */
  private void awaitTraffic() {
    SharedOverlayFixture.awaitOnly(manager, worker);
    SharedOverlayFixture.awaitAnswer(manager, "web", manager);
    SharedOverlayFixture.awaitAnswer(manager, "web", worker);
  }
}
