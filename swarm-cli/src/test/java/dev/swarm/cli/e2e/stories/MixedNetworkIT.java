package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.Swarms.LIMIT;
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
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Stock engines of two generations and nodes of ours on one network. */
@NeedsHosts
final class MixedNetworkIT {
  private static final String NETWORK = "shared";

  /** The next key is known to all before it is used: that takes a busy machine some seconds. */
  private static final Duration KEY_ROTATES = Duration.ofSeconds(30);

  private static final String BYTES = "20971520";

  /** Answers with its host's name, and with as many bytes as {@link #BYTES} says. */
  private static final String SERVER =
      "mkdir -p /tmp/www && echo $HOST > /tmp/www/index.html"
          + " && busybox dd if=/dev/zero of=/tmp/www/large bs=1048576 count=20 2>/dev/null"
          + " && exec httpd -f -p 80 -h /tmp/www";

  @Test
  void stockEnginesAndOursShareANetwork() throws IOException {
    try (Lab lab = Lab.open("mixed-network")) {
      Host manager = lab.host("manager0");
      Host ours = lab.host("worker0");
      Host older = lab.host("stock0");
      Host newer = lab.host("stock1");
      newer.engine().of(EngineKind.NEWER);
      NextVersion.rotatingKeys(Files.createDirectory(manager.disk().resolve("next")), KEY_ROTATES)
          .forEach(manager.daemon()::with);
      Swarms swarm = Swarms.init(manager);
      swarm.join(ours);
      assertTrue(!listens(ours), "nobody is there who would need it");

      lab.journal().step("stock engines join a swarm of ours");
      swarm.joinStock(older);
      swarm.joinStock(newer);
      Until.holds("ours take part", LIMIT, () -> listens(manager) && listens(ours));
      final long keys = rotations(manager);

      lab.journal().step("a service with a task on each node");
      manager.daemon().docker("network", "create", "-d", "overlay", "--attachable", NETWORK).ok();
      onEachNode(
          manager,
          "web",
          "--stop-grace-period",
          "1s",
          "--env",
          "HOST={{.Node.Hostname}}",
          "busybox",
          "sh",
          "-c",
          SERVER);
      swarm.awaitReplicas("web", 4);

      lab.journal().step("everybody finds and reaches everybody, by name and address");
      List<Host> all = List.of(manager, ours, older, newer);
      for (Host from : all) {
        for (Host to : all) {
          String name = container(to, "{{.Names}}");
          Until.holds(
              to + " answers " + from, LIMIT, () -> get(from, name, "").line().equals(to.name()));
        }
        Until.holds(from + " finds all four", LIMIT, () -> found(from, "tasks.web") == 4);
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

      lab.journal().step("with other keys than they began with they find who comes");
      Until.holds("three rotations", LIMIT.multipliedBy(2), () -> rotations(manager) >= keys + 3);
      onEachNode(manager, "late", "busybox", "sleep", "100000");
      for (Host from : all) {
        Until.holds(from + " finds all four", LIMIT, () -> found(from, "tasks.late") == 4);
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

  /** A service on the network with a task on each node. */
  private static void onEachNode(Host manager, String name, String... rest) {
    List<String> words = new ArrayList<>(List.of("service", "create", "-d", "--name", name));
    words.addAll(List.of("--mode", "global", "--network", NETWORK));
    words.addAll(List.of(rest));
    manager.swarm(words.toArray(String[]::new)).ok();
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

  /** How often the manager has made a key. */
  private static long rotations(Host manager) {
    try (Stream<String> lines = Files.lines(manager.log("swarm"))) {
      return lines.filter(line -> line.contains("keys of the networks' gossip")).count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean listens(Host host) {
    return host.run("ss", "-Hlnu", "sport", "=", ":7946").ok().contains("7946");
  }

  private static String container(Host host, String format) {
    return host.docker(
            "ps", "--format", format, "--filter", "label=com.docker.swarm.service.name=web")
        .line();
  }

  private static Output inside(Host host, String script) {
    return host.docker("exec", container(host, "{{.ID}}"), "sh", "-c", script);
  }

  private static Output get(Host from, String name, String file) {
    return inside(from, "wget -q -O - http://" + name + "/" + file);
  }

  /** How many addresses a name has. */
  private static long found(Host from, String name) {
    return inside(from, "busybox nslookup " + name + " | grep -c 'Address.* 10\\.0\\.'")
        .out()
        .strip()
        .lines()
        .mapToLong(Long::parseLong)
        .findFirst()
        .orElse(0);
  }
}
