package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

@NeedsHosts
@FullSuiteOnly
final class AutolockAndCaRotationIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Test
  void autolockedManagerNeedsUnlockKeyAfterRestartAndKeepsTasks() {
    try (TestEnvironment testEnvironment = TestEnvironment.open("locked")) {
      Host manager = testEnvironment.host("manager0");
      SwarmDriver swarm = SwarmDriver.init(manager);
      swarm.createIdle("idle", 1);
      List<String> containers = manager.engine().tasks();

      testEnvironment.journal().step("locked while it runs: nothing stops, its keys are sealed");
      String shown = manager.swarm("update", "--autolock").ok();
      String key =
          shown
              .lines()
              .map(String::strip)
              .filter(l -> l.startsWith("SWMKEY-1-"))
              .findFirst()
              .orElseThrow();
      assertEquals(key, manager.swarm("unlock-key", "-q").line());
      Poller.await("its key is sealed", LIMIT, () -> nodeKey(manager).contains("ENCRYPTED"));

      testEnvironment.journal().step("killed and started again: it says so, and keeps its tasks");
      manager.daemon().kill();
      manager.daemon().start();
      manager.swarm("service", "ls").assertRejected("encrypted and needs to be unlocked");
      manager.swarm("leave").assertRejected("encrypted and locked", "--force");
      manager
          .swarm("init", "--force-new-cluster", "--advertise-addr", manager.address())
          .assertRejected("encrypted and needs to be unlocked");
      manager
          .daemon()
          .swarmWithInput(key.substring(0, key.length() - 3) + "AAA", "unlock")
          .assertRejected("invalid key");
      manager.daemon().swarmWithInput("nonsense", "unlock").assertRejected("SWMKEY-1-");
      assertEquals(containers, manager.engine().tasks());

      testEnvironment.journal().step("unlocked: it goes on where it was");
      manager.daemon().swarmWithInput(key, "unlock").ok();
      swarm.awaitReplicas("idle", 1);
      assertEquals(containers, manager.engine().tasks());
      manager.daemon().swarmWithInput(key, "unlock").assertRejected("not locked");

      testEnvironment.journal().step("forced to go on alone it reads what is sealed on its disk");
      manager.swarm("init", "--force-new-cluster", "--advertise-addr", manager.address()).ok();
      swarm.awaitReplicas("idle", 1);
      assertEquals(containers, manager.engine().tasks());
      assertEquals(key, manager.swarm("unlock-key", "-q").line());
      assertTrue(nodeKey(manager).contains("ENCRYPTED"));

      testEnvironment.journal().step("another key, then none");
      String next = manager.swarm("unlock-key", "--rotate", "-q").line();
      assertNotEquals(key, next);
      manager.swarm("update", "--autolock=false").ok();
      Poller.await("its key is open", LIMIT, () -> !nodeKey(manager).contains("ENCRYPTED"));
      manager.daemon().kill();
      manager.daemon().start();
      swarm.awaitReplicas("idle", 1);
      assertEquals(containers, manager.engine().tasks());
    }
  }

  private static String nodeKey(Host host) {
    Path file = host.daemon().data().resolve("swarm/certificates/swarm-node.key");
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void rootCaRotationKeepsNodesWorkingAndInvalidatesOldJoinToken() {
    try (TestEnvironment testEnvironment = TestEnvironment.open("root-rotation")) {
      Host manager = testEnvironment.host("manager0");
      Host nativeNode = testEnvironment.host("worker0");
      Host dockerEngine = testEnvironment.host("stock0");
      Host late = testEnvironment.host("worker1");
      SwarmDriver swarm = SwarmDriver.init(manager);
      swarm.join(nativeNode);
      swarm.joinDockerEngine(dockerEngine);
      // Docker Engine's Raft implementation is incompatible, so it cannot be promoted.
      manager
          .swarm("node", "promote", dockerEngine.name())
          .assertRejected("only nodes that run 'swarm daemon'");
      swarm.createIdle("idle", 3);
      List<String> placed = swarm.placement("idle");
      String before = manager.swarm("ca").line();
      String token = swarm.workerToken();

      testEnvironment.journal().step("the root is rotated; nothing moves");
      String after = manager.swarm("ca", "--rotate", "-q").line() + manager.swarm("ca").line();
      assertNotEquals(before, after);
      assertFalse(after.isEmpty());
      swarm.awaitReady(nativeNode);
      swarm.awaitReady(dockerEngine);
      assertEquals(placed, swarm.placement("idle"));

      testEnvironment
          .journal()
          .step("all talk by the new one: after a restart, and with new tasks");
      nativeNode.daemon().kill();
      nativeNode.daemon().start();
      manager.daemon().kill();
      manager.daemon().start();
      swarm.awaitReady(nativeNode);
      swarm.awaitReady(dockerEngine);
      swarm.scale("idle", 6);
      assertEquals(2, swarm.count("idle", nativeNode));
      assertEquals(2, swarm.count("idle", dockerEngine));

      testEnvironment.journal().step("the token has changed with it");
      late.engine().start();
      late.daemon().start();
      late.swarm("join", "--token", token, swarm.endpoint()).assertRejected("fingerprint");
      late.swarm("join", "--token", swarm.workerToken(), swarm.endpoint()).ok();
      swarm.awaitReady(late);
    }
  }
}
