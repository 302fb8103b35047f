package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.Swarms.LIMIT;
import static dev.swarm.cli.e2e.stories.SharedNetwork.BYTES;
import static dev.swarm.cli.e2e.stories.SharedNetwork.NETWORK;
import static dev.swarm.cli.e2e.stories.SharedNetwork.awaitAnswer;
import static dev.swarm.cli.e2e.stories.SharedNetwork.awaitOnly;
import static dev.swarm.cli.e2e.stories.SharedNetwork.container;
import static dev.swarm.cli.e2e.stories.SharedNetwork.found;
import static dev.swarm.cli.e2e.stories.SharedNetwork.get;
import static dev.swarm.cli.e2e.stories.SharedNetwork.inside;
import static dev.swarm.cli.e2e.stories.SharedNetwork.onEachNode;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Lab;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NextVersion;
import dev.swarm.cli.e2e.lab.Output;
import dev.swarm.cli.e2e.lab.Swarms;
import dev.swarm.cli.e2e.lab.Until;
import dev.swarm.core.gossip.MalformedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests one overlay network shared by native nodes and two versions of Docker Engine. */
@NeedsHosts
final class MixedNetworkIT {

  /** Every node must receive a key before it is used, which takes seconds on a busy machine. */
  private static final Duration KEY_ROTATES = Duration.ofSeconds(30);

  @Test
  void dockerAndNativeNodesResolveAndReachEachOtherOnOneOverlay()
      throws IOException, MalformedException {
    try (Lab lab = Lab.open("mixed-network")) {
      Host manager = lab.host("manager0");
      Host ours = lab.host("worker0");
      Host older = lab.host("stock0");
      Host newer = lab.host("stock1");
      newer.engine().of(EngineKind.NEWER);
      Path keyFile = Files.createFile(manager.disk().resolve("keys"));
      NextVersion.rotatingKeys(
              Files.createDirectory(manager.disk().resolve("next")), KEY_ROTATES, keyFile)
          .forEach(manager.daemon()::with);
      Swarms swarm = Swarms.init(manager);
      swarm.join(ours);
      assertTrue(!listens(ours), "nobody is there who would need it");

      lab.journal().step("stock engines join a swarm of ours");
      List<GossipTrace> traces = List.of(new GossipTrace(older), new GossipTrace(newer));
      swarm.joinStock(older);
      swarm.joinStock(newer);
      Until.holds("ours take part", LIMIT, () -> listens(manager) && listens(ours));
      final long keys = rotations(manager);

      lab.journal().step("a service with a task on each node");
      SharedNetwork.create(manager);
      swarm.awaitReplicas("web", 4);

      lab.journal().step("everybody finds and reaches everybody, by name and address");
      List<Host> all = List.of(manager, ours, older, newer);
      awaitOnly(manager, ours, older, newer);
      for (Host from : all) {
        for (Host to : all) {
          awaitAnswer(from, container(to, "{{.Names}}"), to);
          awaitAnswer(from, container(to, "{{.ID}}"), to);
        }
      }
      for (Host from : List.of(manager, older, newer)) {
        Host to = from == manager ? newer : ours;
        assertEquals(BYTES, get(from, container(to, "{{.Names}}"), "large | wc -c").line());
      }

      lab.journal().step("our virtual address leads to stock tasks, too");
      Until.holds(
          "all four answer",
          LIMIT,
          () -> {
            String ask = "for i in $(busybox seq 40); do wget -q -O - http://web; done";
            return inside(ours, ask).ok().lines().distinct().count() == 4;
          });

      lab.journal().step("a container on a stock engine begins at once");
      Duration took = Until.holds("it ran", LIMIT, () -> attached(older).succeeded());
      assertTrue(took.toSeconds() < 15, () -> "it took " + took);
      inside(older, "busybox ping -c 1 on-" + ours).ok();
      inside(ours, "busybox ping -c 1 on-" + newer).ok();
      String listed = newer.docker("network", "inspect", "--verbose", NETWORK).ok();
      assertTrue(listed.contains(container(ours, "{{.Names}}")), listed);

      lab.journal().step("with other keys than they began with they find who comes");
      Until.holds("three rotations", LIMIT.multipliedBy(2), () -> rotations(manager) >= keys + 3);
      onEachNode(manager, "late", "busybox", "sleep", "100000");
      for (Host from : all) {
        Until.holds(from + " finds all four", LIMIT, () -> found(from, "tasks.late") == 4);
      }

      for (GossipTrace trace : traces) {
        lab.journal()
            .step(
                trace.readAll(keyFile) + " messages of a stock engine were read and written again");
      }

      lab.journal().step("a stock engine begins anew");
      newer.engine().stop();
      newer.engine().startAgain();
      swarm.awaitReady(newer);
      for (Host from : List.of(newer, older, ours)) {
        Until.holds(from + " finds all four", LIMIT, () -> found(from, "tasks.late") == 4);
      }

      lab.journal().step("a node of ours is lost");
      ours.powerOff();
      Until.holds("stock engines forget it", LIMIT, () -> found(older, "tasks.web") == 3);
    }
  }

  private static Output attached(Host stock) {
    return stock.docker(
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

  /** Counts the gossip key rotations in the manager's log. */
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
