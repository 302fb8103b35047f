package dev.swarm.cli.e2e.adopt;

import static dev.swarm.cli.e2e.adopt.AdoptCommandDriver.assertContains;
import static dev.swarm.cli.e2e.adopt.AdoptCommandDriver.assertRefused;
import static dev.swarm.cli.e2e.adopt.DockerHosts.awaitPage;
import static dev.swarm.cli.e2e.adopt.DockerHosts.containers;
import static dev.swarm.cli.e2e.adopt.DockerHosts.createService;
import static dev.swarm.cli.e2e.adopt.DockerHosts.processes;
import static dev.swarm.cli.e2e.adopt.DockerHosts.setAsideDirectory;
import static dev.swarm.cli.e2e.adopt.DockerHosts.swarmDirectory;
import static dev.swarm.cli.e2e.adopt.SwarmInspector.assertSameLines;
import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Adopts a manager in place, with a crash in the middle, and then returns the swarm to Docker. */
@NeedsHosts
@FullSuiteOnly
final class AdoptionRevertIT {
  private static final String SERVER = "hostname >/www/index.html; exec httpd -f -p 80 -h /www";

  private final TestEnvironment lab = TestEnvironment.open("adopt-revert");
  private final DeferredAssertions soft = new DeferredAssertions(lab.journal());
  private final Host manager = DockerHosts.add(lab, "manager0", EngineKind.STOCK);
  private final Host worker = DockerHosts.add(lab, "worker0", EngineKind.NEWER);
  private final AdoptCommandDriver adopt = new AdoptCommandDriver(manager);
  private final SwarmInspector docker = SwarmInspector.ofDockerManager(manager);
  private final SwarmInspector swarm = SwarmInspector.ofSwarmDaemon(manager);

  @AfterEach
  void closeLab() {
    try (lab) {
      soft.close();
    }
  }

  @Test
  void revertAfterAnInterruptedAdoptionRestoresDockersManagerAndKeepsWorkerContainers() {
    createSwarm();
    List<String> objects = docker.objects();
    List<String> processes = processes(List.of(worker));
    manager.engine().stop();
    List<String> files = DiskContents.listing(swarmDirectory(manager));

    String leftover = leaveOverlayNamespace();

    adoptWithCrash();
    soft.check(
        "Docker's leftover VXLAN device is gone", () -> assertEquals("", vxlanDevices(leftover)));
    soft.check("objects are equal", () -> assertSameLines(objects, swarm.objects()));
    soft.check("the overlay works under Swarm", this::awaitOverlay);
    changeSwarm();

    revert();
    soft.check(
        "Docker's directory is unchanged",
        () -> assertSameLines(files, DiskContents.listing(swarmDirectory(manager))));
    assertFalse(Files.exists(setAsideDirectory(manager)));
    assertEquals(List.of(), manager.engine().tasks());

    lab.journal().step("Docker's manager leads again");
    manager.engine().stop();
    manager.engine().startAgain();
    docker.awaitNodes("manager0 Ready Leader", "worker0 Ready");
    docker.awaitServices("on-manager 1/1", "on-worker 1/1");
    soft.check("objects are as before", () -> assertSameLines(objects, docker.objects()));
    Poller.await("the added task is gone", LIMIT, () -> containers(worker, "added").isEmpty());
    // Docker's workers take up to a minute to resume gossip with a restarted manager.
    soft.check(
        "the manager's task is on the overlay again",
        () -> awaitPage(manager, container(manager), "tasks.on-manager", "manager"));
    soft.check(
        "the worker's container never restarted",
        () -> assertSameLines(processes, processes(List.of(worker))));
  }

  private void createSwarm() {
    lab.journal().step("a Docker swarm with a manager and a worker");
    List.of(manager, worker).parallelStream().forEach(host -> host.engine().start());
    manager.docker("swarm", "init", "--advertise-addr", manager.address()).ok();
    String token = manager.docker("swarm", "join-token", "-q", "worker").line();
    worker.docker("swarm", "join", "--token", token, DockerHosts.endpoint(manager)).ok();
    manager.docker("network", "create", "--driver=overlay", "back").ok();
    for (String role : List.of("manager", "worker")) {
      String flags =
          "--network=back --restart-delay=1s --hostname=%s --constraint=node.role==%s"
              .formatted(role, role);
      createService(manager, "on-" + role, flags, SERVER);
    }
    docker.awaitServices("on-manager 1/1", "on-worker 1/1");
  }

  /**
   * Leaves what a stopping dockerd sometimes leaves, under an exec root that the daemon cannot know
   * until dockerd runs again. Returns the namespace's file.
   */
  private String leaveOverlayNamespace() {
    String namespace = manager.disk().resolve("run/netns/99-leftover").toString();
    String script =
        "mkdir -p \"${0%/*}\" && touch \"$0\" && unshare --net=\"$0\" ip link add vxlan0 type vxlan"
            + " id 4999 dstport 4789";
    manager.run("sh", "-c", script, namespace).ok();
    assertContains(vxlanDevices(namespace), "vxlan0");
    return namespace;
  }

  private String vxlanDevices(String namespace) {
    return manager
        .run("nsenter", "--net=" + namespace, "ip", "link", "show", "type", "vxlan")
        .ok()
        .strip();
  }

  private void adoptWithCrash() {
    lab.journal().step("kill -9 of the daemon, once it has set Docker's directory aside");
    manager.daemon().start();
    String from = "--from=" + swarmDirectory(manager);
    CompletableFuture<CommandResult> first =
        CompletableFuture.supplyAsync(
            () -> adopt.run("--yes", "--detach", from), Thread::startVirtualThread);
    Poller.await("the rename", LIMIT, () -> Files.exists(setAsideDirectory(manager)));
    manager.daemon().kill();
    first.join();

    lab.journal().step("the same command again");
    manager.daemon().start();
    adopt.run("--status").ok();
    assertContains(adopt.run("--yes", from).ok(), "Swarm adopted", "worker0 reconnected (1/1)");
    adopt.startEngineAndAwaitAdoption();
    swarm.awaitNodes("manager0 Ready Leader", "worker0 Ready");
    swarm.awaitServices("on-manager 1/1", "on-worker 1/1");
  }

  private void changeSwarm() {
    lab.journal().step("changes that the revert loses");
    manager.swarm("node", "update", "--label-add=rack=7", worker.name()).ok();
    manager.daemon().swarmWithInput("value", "secret", "create", "new-secret", "-").ok();
    SwarmDriver.of(manager).createIdle("added", 2);
    assertEquals(1, containers(worker, "added").size());
  }

  private void revert() {
    lab.journal().step("revert");
    CommandResult unconfirmed = adopt.run("--revert");
    assertRefused(unconfirmed, "--yes");
    soft.check(
        "the lost changes are listed before the confirmation",
        () -> assertContains(unconfirmed.out(), "service added", "secret new-secret", "rack"));
    assertEquals("adopted", adopt.phase());
    assertContains(adopt.run("--revert", "--yes").ok(), "Adoption reverted");
    assertEquals("none", adopt.phase());
  }

  /** Uses the tasks' own addresses, because Docker's virtual IPs need IPVS in the kernel. */
  private void awaitOverlay() {
    awaitPage(worker, container(worker), "tasks.on-manager", "manager");
    awaitPage(manager, container(manager), "tasks.on-worker", "worker");
  }

  private String container(Host host) {
    return containers(host, host.equals(manager) ? "on-manager" : "on-worker").getFirst();
  }
}
