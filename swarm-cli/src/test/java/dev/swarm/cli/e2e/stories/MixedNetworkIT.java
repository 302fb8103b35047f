package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.BYTES;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.NETWORK;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.awaitAnswer;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.awaitOnly;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.container;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.get;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.inside;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.onEachNode;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.resolvedAddressCount;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NextVersion;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.core.network.gossip.MalformedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests one overlay network shared by the Swarm daemon and two versions of Docker Engine. */
@NeedsHosts
@FullSuiteOnly
final class MixedNetworkIT {

  /** Every node must receive a key before it is used, which takes seconds on a busy machine. */
  private static final Duration KEY_ROTATES = Duration.ofSeconds(30);

  @Test
  void overlayDnsAndTrafficWorkBetweenDockerNodesAndNodesRunningThisDaemon()
      throws IOException, MalformedException {
    try (TestEnvironment testEnvironment = TestEnvironment.open("mixed-network")) {
      Host manager = testEnvironment.host("manager0");
      Host nativeNode = testEnvironment.host("worker0");
      Host older = testEnvironment.host("stock0");
      Host newer = testEnvironment.host("stock1");
      older.engine().of(EngineKind.STOCK);
      Path keyFile = Files.createFile(manager.disk().resolve("keys"));
      NextVersion.rotatingKeys(
              Files.createDirectory(manager.disk().resolve("next")), KEY_ROTATES, keyFile)
          .forEach(manager.daemon()::with);
      SwarmDriver swarm = SwarmDriver.init(manager);
      swarm.join(nativeNode);
      assertTrue(!listens(nativeNode), "nobody is there who would need it");

      testEnvironment.journal().step("stock engines join a swarm of ours");
      List<GossipCapture> traces = List.of(new GossipCapture(older), new GossipCapture(newer));
      swarm.joinDockerEngine(older);
      swarm.joinDockerEngine(newer);
      Poller.await("ours take part", LIMIT, () -> listens(manager) && listens(nativeNode));
      final long keys = rotations(manager);

      testEnvironment.journal().step("a service with a task on each node");
      SharedOverlayFixture.create(manager);
      swarm.awaitReplicas("web", 4);

      testEnvironment.journal().step("everybody finds and reaches everybody, by name and address");
      List<Host> all = List.of(manager, nativeNode, older, newer);
      awaitOnly(manager, nativeNode, older, newer);
      for (Host from : all) {
        for (Host to : all) {
          awaitAnswer(from, container(to, "{{.Names}}"), to);
          awaitAnswer(from, container(to, "{{.ID}}"), to);
        }
      }
      for (Host from : List.of(manager, older, newer)) {
        Host to = from == manager ? newer : nativeNode;
        assertEquals(BYTES, get(from, container(to, "{{.Names}}"), "large | wc -c").line());
      }

      testEnvironment.journal().step("our virtual address leads to stock tasks, too");
      Poller.await(
          "all four answer",
          LIMIT,
          () -> {
            String ask = "for i in $(busybox seq 40); do wget -q -O - http://web; done";
            return inside(nativeNode, ask).ok().lines().distinct().count() == 4;
          });

      testEnvironment.journal().step("a container on a stock engine begins at once");
      Duration took = Poller.await("it ran", LIMIT, () -> attached(older).succeeded());
      assertTrue(took.toSeconds() < 15, () -> "it took " + took);
      inside(older, "busybox ping -c 1 on-" + nativeNode).ok();
      inside(nativeNode, "busybox ping -c 1 on-" + newer).ok();
      String listed = newer.docker("network", "inspect", "--verbose", NETWORK).ok();
      assertTrue(listed.contains(container(nativeNode, "{{.Names}}")), listed);

      testEnvironment.journal().step("with other keys than they began with they find who comes");
      Poller.await("three rotations", LIMIT.multipliedBy(2), () -> rotations(manager) >= keys + 3);
      onEachNode(manager, "late", "busybox", "sleep", "100000");
      for (Host from : all) {
        Poller.await(
            from + " finds all four", LIMIT, () -> resolvedAddressCount(from, "tasks.late") == 4);
      }

      for (GossipCapture trace : traces) {
        testEnvironment
            .journal()
            .step(
                trace.readAll(keyFile) + " messages of a stock engine were read and written again");
      }

      testEnvironment.journal().step("a stock engine begins anew");
      newer.engine().stop();
      newer.engine().startAgain();
      swarm.awaitReady(newer);
      for (Host from : List.of(newer, older, nativeNode)) {
        Poller.await(
            from + " finds all four", LIMIT, () -> resolvedAddressCount(from, "tasks.late") == 4);
      }

      testEnvironment.journal().step("a node of ours is lost");
      nativeNode.powerOff();
      Poller.await(
          "stock engines forget it", LIMIT, () -> resolvedAddressCount(older, "tasks.web") == 3);
    }
  }

  private static CommandResult attached(Host dockerEngine) {
    return dockerEngine.docker(
        "run",
        "--rm",
        "--network",
        NETWORK,
        "busybox",
        "wget",
        "-q",
        "-O",
        "-",
        "http://tasks.web");
  }

  private static long rotations(Host manager) {
    try (Stream<String> lines = Files.lines(manager.log("swarm"))) {
      return lines.filter(line -> line.contains("gossip encryption keys")).count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean listens(Host host) {
    return host.run("ss", "-Hlnu", "sport", "=", ":7946").ok().contains("7946");
  }
}
