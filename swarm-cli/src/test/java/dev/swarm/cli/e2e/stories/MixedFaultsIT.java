package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.NETWORK;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.awaitAnswer;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.awaitOnly;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.container;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.get;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.resolvedAddressCount;

import dev.swarm.cli.e2e.lab.BusyboxImage;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that an overlay network shared by Docker Engine and the Swarm daemon recovers from drains,
 * crashes, partitions and the replacement of the manager.
 */
@NeedsHosts
@FullSuiteOnly
final class MixedFaultsIT {
  private static final String DATA_PATH = "10.89.0.104";

  private final TestEnvironment testEnvironment = TestEnvironment.open("mixed-faults");
  private final Host manager = testEnvironment.host("manager0");
  private final Host nativeNode = testEnvironment.host("worker0");
  private final Host older = testEnvironment.host("stock0");
  private final Host newer = testEnvironment.host("stock1");
  private final SwarmDriver swarm = SwarmDriver.of(manager);

  @AfterEach
  void end() {
    testEnvironment.close();
  }

  @Test
  void mixedNodesRestoreDnsAndConnectivityAfterFaults() {
    begin();
    attachByHand();

    testEnvironment.journal().step("a node of each kind is drained");
    List.of(nativeNode, newer).forEach(node -> swarm.availability(node, "drain"));
    awaitOnly(manager, older);
    List.of(nativeNode, newer).forEach(node -> swarm.availability(node, "active"));
    awaitAll();

    testEnvironment.journal().step("kill -9 of our daemon");
    nativeNode.daemon().kill();
    nativeNode.daemon().start();
    awaitAll();

    testEnvironment.journal().step("a node of each kind is cut off for 20 s");
    List.of(nativeNode, older).forEach(Host::partition);
    Poller.pause(Duration.ofSeconds(20));
    awaitOnly(manager, newer);
    List.of(nativeNode, older).forEach(Host::heal);
    awaitAll();

    loseManager();
    replaceManager();
  }

  private void begin() {
    SwarmDriver.init(manager).join(nativeNode);
    older.engine().of(EngineKind.STOCK);
    swarm.joinDockerEngine(older);
    testEnvironment
        .journal()
        .step("a stock engine joins with a data path of its own, and tells no manager");
    newer.engine().start();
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
    SharedOverlayFixture.create(manager);
    awaitAll();
  }

  private void attachByHand() {
    testEnvironment
        .journal()
        .step("containers that are attached by hand are found by name, on either kind");
    nativeNode.daemon().docker(server("mine")).ok();
    newer.docker(server("theirs")).ok();
    for (Host from : List.of(manager, older)) {
      for (String name : List.of("mine", "also-mine", "theirs", "also-theirs")) {
        Poller.await(
            name + " answers " + from,
            LIMIT,
            () -> get(from, name, "").ok().equals(BusyboxImage.PAGE));
      }
    }
    nativeNode.daemon().docker("rm", "-f", "mine").ok();
    newer.docker("rm", "-f", "theirs").ok();
  }

  private static String[] server(String name) {
    return "run -d --name %1$s --network %2$s --network-alias also-%1$s busybox httpd -f -h /www"
        .formatted(name, NETWORK)
        .split(" ");
  }

  private void loseManager() {
    testEnvironment
        .journal()
        .step("without a manager our node hears from a stock engine that its task ended");
    manager.daemon().kill();
    older.docker("kill", container(older, "{{.ID}}")).ok();
    Poller.await("it is left out", LIMIT, () -> resolvedAddressCount(nativeNode, "tasks.web") == 3);
    awaitAnswer(nativeNode, "on-" + newer, newer);
    awaitAnswer(nativeNode, "on-" + manager, manager);
    manager.daemon().start();
    awaitAll();
  }

  private void replaceManager() {
    testEnvironment
        .journal()
        .step("another manager takes its place, and a stock engine begins anew");
    manager.swarm("node", "promote", nativeNode.name()).ok();
    Poller.await(
        "there are two", LIMIT, () -> nativeNode.swarm("node", "ls").ok().contains("Reachable"));
    nativeNode.swarm("node", "demote", manager.name()).ok();
    Poller.await(
        "there is one",
        LIMIT,
        () ->
            nativeNode
                .swarm("node", "ls", "--format", "{{.ManagerStatus}}")
                .line()
                .equals("Leader"));
    Poller.await(
        "stock engines know it",
        LIMIT,
        () -> older.docker("info").ok().contains(nativeNode.address()));
    manager.powerOff();
    older.engine().stop();
    older.engine().startAgain();
    awaitOnly(nativeNode, older, newer);
  }

  private void awaitAll() {
    swarm.awaitReplicas("web", 4);
    awaitOnly(manager, nativeNode, older, newer);
  }
}
