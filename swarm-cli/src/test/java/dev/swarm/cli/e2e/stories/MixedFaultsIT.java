package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.Swarms.LIMIT;
import static dev.swarm.cli.e2e.stories.SharedNetwork.NETWORK;
import static dev.swarm.cli.e2e.stories.SharedNetwork.awaitAnswer;
import static dev.swarm.cli.e2e.stories.SharedNetwork.awaitOnly;
import static dev.swarm.cli.e2e.stories.SharedNetwork.container;
import static dev.swarm.cli.e2e.stories.SharedNetwork.found;
import static dev.swarm.cli.e2e.stories.SharedNetwork.get;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Image;
import dev.swarm.cli.e2e.lab.Lab;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Swarms;
import dev.swarm.cli.e2e.lab.Until;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that an overlay network shared by Docker Engine nodes and native nodes recovers from
 * drains, crashes, partitions and the replacement of the manager.
 */
@NeedsHosts
final class MixedFaultsIT {
  private static final String DATA_PATH = "10.89.0.104";

  private final Lab lab = Lab.open("mixed-faults");
  private final Host manager = lab.host("manager0");
  private final Host ours = lab.host("worker0");
  private final Host older = lab.host("stock0");
  private final Host newer = lab.host("stock1");
  private final Swarms swarm = Swarms.of(manager);

  @AfterEach
  void end() {
    lab.close();
  }

  @Test
  void mixedNodesRestoreDnsAndConnectivityAfterFaults() {
    begin();
    attachByHand();

    lab.journal().step("a node of each kind is drained");
    List.of(ours, newer).forEach(node -> swarm.availability(node, "drain"));
    awaitOnly(manager, older);
    List.of(ours, newer).forEach(node -> swarm.availability(node, "active"));
    awaitAll();

    lab.journal().step("kill -9 of our daemon");
    ours.daemon().kill();
    ours.daemon().start();
    awaitAll();

    lab.journal().step("a node of each kind is cut off for 20 s");
    List.of(ours, older).forEach(Host::cut);
    Until.pause(Duration.ofSeconds(20));
    awaitOnly(manager, newer);
    List.of(ours, older).forEach(Host::heal);
    awaitAll();

    loseManager();
    replaceManager();
  }

  private void begin() {
    Swarms.init(manager).join(ours);
    swarm.joinStock(older);
    lab.journal().step("a stock engine joins with a data path of its own, and tells no manager");
    newer.engine().of(EngineKind.NEWER).start();
    newer.run("ip", "addr", "add", DATA_PATH + "/32", "dev", "eth0").ok();
    // Send VXLAN traffic from the data path address, as a second interface would.
    newer.run("ip", "route", "add", "default", "dev", "eth0", "src", DATA_PATH, "table", "7").ok();
    newer.run("ip", "rule", "add", "ipproto", "udp", "dport", "4789", "table", "7").ok();
    newer
        .docker(
            "swarm",
            "join",
            "--advertise-addr=" + newer.address(),
            "--data-path-addr=" + DATA_PATH,
            "--token=" + swarm.workerToken(),
            swarm.endpoint())
        .ok();
    SharedNetwork.create(manager);
    awaitAll();
  }

  private void attachByHand() {
    lab.journal().step("containers that are attached by hand are found by name, on either kind");
    ours.daemon().docker(server("mine")).ok();
    newer.docker(server("theirs")).ok();
    for (Host from : List.of(manager, older)) {
      for (String name : List.of("mine", "also-mine", "theirs", "also-theirs")) {
        Until.holds(
            name + " answers " + from, LIMIT, () -> get(from, name, "").ok().equals(Image.PAGE));
      }
    }
    ours.daemon().docker("rm", "-f", "mine").ok();
    newer.docker("rm", "-f", "theirs").ok();
  }

  private static String[] server(String name) {
    return "run -d --name %1$s --network %2$s --network-alias also-%1$s busybox httpd -f -h /www"
        .formatted(name, NETWORK)
        .split(" ");
  }

  private void loseManager() {
    lab.journal().step("without a manager our node hears from a stock engine that its task ended");
    manager.daemon().kill();
    older.docker("kill", container(older, "{{.ID}}")).ok();
    Until.holds("it is left out", LIMIT, () -> found(ours, "tasks.web") == 3);
    awaitAnswer(ours, "on-" + newer, newer);
    awaitAnswer(ours, "on-" + manager, manager);
    manager.daemon().start();
    awaitAll();
  }

  private void replaceManager() {
    lab.journal().step("another manager takes its place, and a stock engine begins anew");
    manager.swarm("node", "promote", ours.name()).ok();
    Until.holds("there are two", LIMIT, () -> ours.swarm("node", "ls").ok().contains("Reachable"));
    ours.swarm("node", "demote", manager.name()).ok();
    Until.holds(
        "there is one",
        LIMIT,
        () -> ours.swarm("node", "ls", "--format", "{{.ManagerStatus}}").line().equals("Leader"));
    Until.holds(
        "stock engines know it", LIMIT, () -> older.docker("info").ok().contains(ours.address()));
    manager.powerOff();
    older.engine().stop();
    older.engine().startAgain();
    awaitOnly(ours, older, newer);
  }

  private void awaitAll() {
    swarm.awaitReplicas("web", 4);
    awaitOnly(manager, ours, older, newer);
  }
}
