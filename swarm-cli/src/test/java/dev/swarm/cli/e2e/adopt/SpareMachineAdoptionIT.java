package dev.swarm.cli.e2e.adopt;

import static dev.swarm.cli.e2e.adopt.AdoptCommandDriver.assertContains;
import static dev.swarm.cli.e2e.adopt.AdoptCommandDriver.assertRefused;
import static dev.swarm.cli.e2e.adopt.DockerHosts.awaitPage;
import static dev.swarm.cli.e2e.adopt.DockerHosts.endpoint;
import static dev.swarm.cli.e2e.adopt.DockerHosts.processes;
import static dev.swarm.cli.e2e.adopt.DockerHosts.setAsideDirectory;
import static dev.swarm.cli.e2e.adopt.DockerHosts.swarmDirectory;
import static dev.swarm.cli.e2e.adopt.ExampleDockerSwarm.API_TOKEN;
import static dev.swarm.cli.e2e.adopt.ExampleDockerSwarm.DB_PASSWORD;
import static dev.swarm.cli.e2e.adopt.ExampleDockerSwarm.PINGER;
import static dev.swarm.cli.e2e.adopt.ExampleDockerSwarm.SETTINGS;
import static dev.swarm.cli.e2e.adopt.ExampleDockerSwarm.SHOP_PAGE;
import static dev.swarm.cli.e2e.adopt.SwarmInspector.assertSameLines;
import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Follows the steps that {@code swarm adopt --check --steps} prints for a spare machine, from a
 * running Docker swarm to three managers that run the Swarm daemon.
 */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
final class SpareMachineAdoptionIT {
  private static final String WRONG_KEY = "SWMKEY-1-" + "A".repeat(43);
  private static final String STACK_LABEL = "com.docker.stack.namespace=shop";
  private static final String PINNED = "node.labels.former-manager==true";

  private final TestEnvironment lab = TestEnvironment.open("adopt-spare");
  private final DeferredAssertions soft = new DeferredAssertions(lab.journal());
  private final ExampleDockerSwarm old = new ExampleDockerSwarm(lab);
  private final List<Host> formerManagers = List.of(old.olderManager, old.newerManager);
  private final Host spare = DockerHosts.add(lab, "spare", EngineKind.NEWER);
  private final Host late = DockerHosts.add(lab, "late", EngineKind.STOCK);
  private final AdoptCommandDriver adopt = new AdoptCommandDriver(spare);
  private final SwarmInspector docker = SwarmInspector.ofDockerManager(spare);
  private final SwarmInspector swarm = SwarmInspector.ofSwarmDaemon(spare);

  private String unlockKey = "";
  private String report = "";

  @AfterEach
  void closeLab() {
    try (lab) {
      // Logs the final state, because only the log remains after a failed run.
      spare.daemon().docker("node", "ls");
      spare.daemon().docker("service", "ps", "--no-trunc", "api", "agent", "cache", "sweep");
      spare.daemon().docker("stack", "ps", "--no-trunc", "shop");
      soft.close();
    }
  }

  @Test
  void adoptionRestartsNothingAndTheSwarmKeepsWorking() throws IOException {
    lab.journal().step("a Docker swarm");
    old.start();
    unlockKey = old.newerManager.docker("swarm", "unlock-key", "-q").line();
    String workerToken = old.newerManager.docker("swarm", "join-token", "-q", "worker").line();
    List<String> processes = processes(old.nodes);

    checkLiveManager();
    pinTraefik();
    joinSpareMachine();
    refuseSeveralManagers();
    demoteManagers();
    List<String> objects = docker.objects();
    List<String> tasks = docker.tasks(docker.serviceNames());
    BigInteger certificate = old.worker.engine().certificate().getSerialNumber();

    adoptSwarm();
    soft.check("objects are equal", () -> assertSameLines(objects, swarm.objects()));
    soft.check("tasks are equal", () -> assertSameLines(tasks, swarm.tasks(swarm.serviceNames())));
    soft.check(
        "the unlock key is kept",
        () -> assertEquals(unlockKey, spare.swarm("unlock-key", "-q").line()));
    soft.check("no container restarted", () -> assertSameLines(processes, processes(old.nodes)));

    List<String> stack = processes(old.nodes, STACK_LABEL);
    redeployPinnedStack();
    scaleAndUpdate();
    joinWithOldToken(workerToken);
    Poller.await(
        "a Docker worker has renewed its certificate",
        LIMIT,
        () -> !old.worker.engine().certificate().getSerialNumber().equals(certificate));
    soft.check(
        "the stack never restarted",
        () -> assertSameLines(stack, processes(old.nodes, STACK_LABEL)));
    soft.check("overlay traffic never stopped", old::assertNoPingWasLost);

    returnToThreeManagers();
    Poller.await(
        "the stand-ins for the converted nodes' tasks have stopped",
        LIMIT,
        () -> processes(old.nodes, STACK_LABEL).size() == stack.size());
    List<String> converted = processes(old.nodes, STACK_LABEL);
    restoreTraefik();
    finish();
    soft.check(
        "the stack did not restart again",
        () -> assertSameLines(converted, processes(old.nodes, STACK_LABEL)));
  }

  private void checkLiveManager() {
    lab.journal().step("check on a running manager");
    Host manager = old.newerManager;
    manager.daemon().start();
    SwarmInspector live = SwarmInspector.ofDockerManager(manager);
    List<String> objects = live.objects();
    Path certificates = swarmDirectory(manager).resolve("certificates");
    List<String> keys = DiskContents.listing(certificates);
    List<String> ownFiles = DiskContents.listing(manager.daemon().data());

    report = new AdoptCommandDriver(manager).runWithKey(unlockKey, "--check", "--steps").ok();
    soft.check(
        "the check names Traefik first",
        () -> {
          String first =
              report.lines().filter(line -> line.startsWith(" ")).findFirst().orElseThrow();
          assertContains(first, "shop_proxy");
        });
    soft.check(
        "the check changes nothing",
        () -> {
          assertSameLines(objects, live.objects());
          assertSameLines(keys, DiskContents.listing(certificates));
          assertSameLines(ownFiles, DiskContents.listing(manager.daemon().data()));
        });
  }

  private void pinTraefik() {
    lab.journal().step("keep Traefik running through the demotions");
    for (Host manager : formerManagers) {
      follow(old.newerManager, "docker node update --label-add former-manager=true " + manager);
    }
    String pin = "docker service update --constraint-rm 'node.role == manager' --constraint-add ";
    follow(old.newerManager, pin + PINNED + " shop_proxy", "--detach");
  }

  private void joinSpareMachine() {
    lab.journal().step("the spare machine joins as a drained manager");
    spare.engine().start();
    // Certificates last at least an hour, so the manager must ask the nodes to renew them.
    spare.daemon().with("SWARM_TEST_CERTIFICATE_ROTATION", "PT30S").start();
    String token = follow(old.newerManager, "docker swarm join-token --quiet manager");
    String join = "docker swarm join --availability drain --token TOKEN ";
    assertContains(report, join + endpoint(old.newerManager));
    run(spare, join.replace("TOKEN", token) + endpoint(old.newerManager));
    docker.awaitLines(
        new String[] {"node1", "node2", "spare"},
        "node",
        "ls",
        "--filter=role=manager",
        "--format={{.Hostname}}");
    assertContains(adopt.runWithKey(unlockKey, "--check").ok(), "one of 3 managers");
  }

  private void refuseSeveralManagers() {
    lab.journal().step("refused: several Raft members");
    spare.engine().stop();
    assertRefusedWithoutChange(unlockKey, "demote", "node1", "node2");
    spare.engine().startAgain();
    run(spare, "echo " + unlockKey + " | docker swarm unlock");
  }

  private void demoteManagers() {
    lab.journal().step("demote Docker's other managers");
    for (Host manager : formerManagers) {
      Poller.await(
          "the managers are reachable",
          LIMIT,
          () -> !spare.docker("node", "ls").ok().contains("Unreachable"));
      follow(spare, "docker node demote " + manager);
      Poller.await(
          manager + " has no manager status",
          LIMIT,
          () ->
              spare
                  .docker("node", "ls", "--filter=name=" + manager, "--format={{.ManagerStatus}}")
                  .line()
                  .isEmpty());
    }
    docker.awaitNodes("node1 Ready", "node2 Ready", "node3 Ready", "spare Ready Leader");
    for (Host node : old.nodes) {
      String managers = "docker info --format '{{json .Swarm.RemoteManagers}}'";
      Poller.await(
          node + " knows the spare machine",
          LIMIT,
          () -> follow(node, managers).contains(endpoint(spare)));
    }
    report = adopt.runWithKey(unlockKey, "--check", "--steps").ok();
    soft.check(
        "the second check predicts no restart",
        () -> assertContains(report, "the only manager", "No task would restart"));
  }

  private void adoptSwarm() {
    lab.journal().step("refused: a running manager, a wrong key");
    soft.check(
        "a running manager is refused",
        () -> assertRefused(adopt.runWithKey(unlockKey, "--yes"), "still running"));
    spare.engine().stop();
    List<String> files = DiskContents.listing(swarmDirectory(spare));
    assertTrue(files.stream().anyMatch(file -> file.endsWith(".snap")), "Docker has a snapshot");
    assertRefusedWithoutChange(WRONG_KEY, "unlock key");

    lab.journal().step("adopt");
    assertContains(adopt.runWithKey(unlockKey, "--yes").ok(), "Swarm adopted", "reconnected (3/3)");
    adopt.startEngineAndAwaitAdoption();
    swarm.awaitNodes("node1 Ready", "node2 Ready", "node3 Ready", "spare Ready Leader");
    soft.check(
        "Docker's state is set aside unchanged",
        () -> assertSameLines(files, DiskContents.listing(setAsideDirectory(spare))));
    soft.check("no secret is in clear text", () -> assertNoClearTextSecret(spare));
  }

  private void assertRefusedWithoutChange(String key, String... texts) {
    List<String> files = DiskContents.listing(swarmDirectory(spare));
    List<String> ownFiles = DiskContents.listing(spare.daemon().data());
    CommandResult refused = adopt.runWithKey(key, "--yes");
    soft.check("the refusal gives the cause", () -> assertRefused(refused, texts));
    assertSameLines(files, DiskContents.listing(swarmDirectory(spare)));
    soft.check(
        "the refusal writes nothing",
        () -> assertSameLines(ownFiles, DiskContents.listing(spare.daemon().data())));
  }

  private void assertNoClearTextSecret(Host manager) {
    DiskContents.assertNoFileContains(
        List.of(API_TOKEN, DB_PASSWORD, unlockKey, "SWMTKN-", "BEGIN EC PRIVATE KEY"),
        manager.daemon().data(),
        manager.log("swarm"));
  }

  /** Deploys the stack as it now runs, with Traefik's temporary constraint, through both CLIs. */
  private void redeployPinnedStack() throws IOException {
    lab.journal().step("redeploy the stack");
    Path pinned = old.stackFile.resolveSibling("pinned.yml");
    Files.writeString(
        pinned, Files.readString(old.stackFile).replace("node.role == manager", PINNED));
    redeployWithoutRestart(pinned);
  }

  private void redeployWithoutRestart(Path file) {
    String[] list = {"stack", "ps", "-q", "shop"};
    List<String> tasks = spare.daemon().docker(list).ok().lines().sorted().toList();
    String[] deploy = ExampleDockerSwarm.deployCommand(file);
    spare.daemon().docker(deploy).ok();
    run(spare, "swarm " + String.join(" ", deploy) + " --detach");
    soft.check(
        "the redeploy creates no task",
        () -> assertSameLines(tasks, spare.daemon().docker(list).ok().lines().sorted().toList()));
  }

  private void scaleAndUpdate() {
    lab.journal().step("scale, and a rolling update");
    spare.swarm("service", "scale", "--detach", "api=3").ok();
    swarm.awaitServices("api 3/3");
    run(
        spare,
        "swarm service update -d --env-add VERSION=2 --update-parallelism 2 --update-monitor 1s"
            + " api");
    swarm.awaitLines(
        new String[] {"completed"}, "service", "inspect", "-f", "{{.UpdateStatus.State}}", "api");
    swarm.awaitServices("api 3/3");
    // Docker's virtual IPs need IPVS in the kernel, so the request goes to a task's own address.
    awaitPage(old.worker, PINGER, "tasks.api", "2 " + API_TOKEN + " " + SETTINGS);
  }

  private void joinWithOldToken(String token) {
    lab.journal().step("a node joins with Docker's token");
    late.engine().start();
    late.docker("swarm", "join", "--token", token, endpoint(spare)).ok();
    swarm.awaitServices("sweep 0/0 (4/4 completed)");
    // The node lacks the stack's images.
    spare.swarm("node", "update", "--availability=pause", late.name()).ok();
  }

  private void returnToThreeManagers() {
    List<String> database = processes(List.of(old.worker), "com.docker.swarm.service.name=shop_db");
    old.olderManager.daemon().start();
    for (Host node : formerManagers) {
      lab.journal().step("convert and promote " + node);
      String[] identity = {"node", "inspect", "-f", "{{.ID}} {{json .Spec.Labels}}", node.name()};
      String before = spare.daemon().docker(identity).line();
      AdoptCommandDriver convert = new AdoptCommandDriver(node);
      assertContains(convert.run("--check").ok(), "is a worker");
      node.engine().stop();
      assertContains(convert.run("--yes").ok(), "Node adopted");
      convert.startEngineAndAwaitAdoption();
      Poller.await(
          node + " runs its global task",
          LIMIT,
          () -> DockerHosts.containers(node, "agent").size() == 1);
      assertEquals(before, spare.daemon().docker(identity).line());
      follow(spare, "swarm node promote " + node);
    }
    swarm.awaitNodes(
        "late Ready",
        "node1 Ready Reachable",
        "node2 Ready Reachable",
        "node3 Ready",
        "spare Ready Leader");
    swarm.awaitServices("agent 3/3", "api 3/3", "cache 1/1", "shop_proxy 1/1", "shop_web 3/3");
    String[] ping = {"exec", PINGER, "busybox", "ping", "-c1", "-W1", "cache"};
    soft.check(
        "a Docker worker reaches a converted node",
        () -> Poller.await("a reply", LIMIT, () -> old.worker.docker(ping).succeeded()));
    soft.check(
        "the database never restarted",
        () ->
            assertSameLines(
                database, processes(List.of(old.worker), "com.docker.swarm.service.name=shop_db")));
  }

  private void restoreTraefik() {
    lab.journal().step("restore Traefik's constraint, and deploy the original stack file");
    String restore = "--constraint-rm " + PINNED + " --constraint-add node.role==manager";
    follow(spare, "swarm service update " + restore + " shop_proxy", "--detach");
    redeployWithoutRestart(old.stackFile);
    for (Host entry : formerManagers) {
      soft.check(
          "Traefik routes requests to " + entry,
          () ->
              Poller.await(
                  "the shop answers", LIMIT, () -> late.page(entry, 80).strip().equals(SHOP_PAGE)));
    }
  }

  private void finish() {
    lab.journal().step("finish");
    soft.check(
        "a revert is refused while other managers exist",
        () -> assertRefused(adopt.runWithKey(unlockKey, "--revert", "--yes"), "other managers"));
    for (Host manager : List.of(spare, old.newerManager, old.olderManager)) {
      assertContains(
          new AdoptCommandDriver(manager).run("--finish", "--yes").ok(), "Adoption finished");
      assertFalse(Files.exists(setAsideDirectory(manager)));
      soft.check("no secret is in clear text", () -> assertNoClearTextSecret(manager));
    }
    soft.check("the swarm is healthy", () -> spare.swarm("health").ok());
  }

  /** Runs a command that the latest report must contain, with additional flags. */
  private String follow(Host host, String command, String... flags) {
    soft.check(
        "the report has: " + command,
        () -> assertTrue(report.lines().map(String::strip).anyMatch(command::equals), report));
    return run(host, command + " " + String.join(" ", flags));
  }

  private String run(Host host, String command) {
    String clients =
        "DOCKER_HOST=%s SWARM_HOST=%s PATH=%s:/usr/bin:$PATH"
            .formatted(
                host.engine().url(), host.daemon().url(), DaemonProcess.program().getParent());
    CommandResult result =
        ExternalCommands.run(List.of("sh", "-c", "export " + clients + "; " + command));
    lab.journal().ran(result);
    return result.line();
  }
}
