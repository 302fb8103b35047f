package dev.swarm.cli.e2e.adopt;

import static dev.swarm.cli.e2e.adopt.AdoptCommandDriver.assertContains;
import static dev.swarm.cli.e2e.adopt.AdoptCommandDriver.assertRefused;
import static dev.swarm.cli.e2e.adopt.DockerHosts.containers;
import static dev.swarm.cli.e2e.adopt.DockerHosts.createService;
import static dev.swarm.cli.e2e.adopt.DockerHosts.processes;
import static dev.swarm.cli.e2e.adopt.DockerHosts.setAsideDirectory;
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
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SshHost;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Adopts an autolocked swarm of three managers and a worker with {@code swarm adopt --cluster}. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
final class ClusterAdoptionIT {
  private static final Duration RUN_LIMIT = Duration.ofMinutes(6);
  private static final String CLIENT = "client";

  /** Like a load balancer, tries the service's other addresses if one fails. */
  private static final String REQUESTS =
      "get() { busybox timeout 2 wget -q -O /dev/null http://web; }; until get; do sleep 1; done;"
          + " while :; do get || get || get || get && echo served || echo FAILED; sleep 0.2; done";

  private final TestEnvironment lab = TestEnvironment.open("adopt-cluster");
  private final DeferredAssertions soft = new DeferredAssertions(lab.journal());
  private final Host node1 = ManagedHosts.add(lab, "node1", EngineKind.NEWER);
  private final Host node2 = ManagedHosts.add(lab, "node2", EngineKind.NEWER);
  private final Host node3 = ManagedHosts.add(lab, "node3", EngineKind.STOCK);
  private final Host worker = ManagedHosts.add(lab, "node4", EngineKind.NEWER);
  private final List<Host> managers = List.of(node1, node2, node3);
  private final SwarmInspector docker = SwarmInspector.ofDockerManager(node1);
  private final SwarmInspector swarm = SwarmInspector.ofSwarmDaemon(node1);
  private String identity = "";

  @AfterEach
  void closeLab() {
    try (lab) {
      node1.daemon().docker("service", "ps", "--no-trunc", "web", "db", "console");
      soft.close();
    }
  }

  @Test
  void oneCommandAdoptsThreeManagersUnderTrafficAndSurvivesTheLossOfItsClient() throws IOException {
    createSwarm();
    List<String> objects = docker.objects();
    List<String> onWorker = processes(List.of(worker));
    String unlockKey = node1.docker("swarm", "unlock-key", "-q").line();

    lab.journal().step("a machine that cannot be reached changes nothing");
    SshHost.startShared(node2, node1);
    assertRefused(adopt("--yes", identity), "node3", "Nothing was changed");
    assertSameLines(objects, docker.objects());
    SshHost.startShared(node3, node1);

    killClientWhileTheOnlyManagerIsStopped();

    lab.journal().step("the same command continues");
    assertContains(adopt("--yes").ok(), "db (on the same node)", "Swarm adopted.");
    swarm.awaitNodes(
        "node1 Ready Leader", "node2 Ready Reachable", "node3 Ready Reachable", "node4 Ready");
    swarm.awaitServices("web 4/4", "db 1/1", "console 3/3");
    soft.check(
        "constraints, labels and all else are as before",
        () -> assertSameLines(objects, swarm.objects()));
    soft.check("the rows are on their node", this::awaitRows);
    soft.check(
        "the database restarted once",
        () -> assertEquals(2, node1.swarm("service", "ps", "-q", "db").ok().lines().count()));
    soft.check(
        "nothing restarted on the worker",
        () -> assertTrue(processes(List.of(worker)).containsAll(onWorker)));
    soft.check(
        "every request was served", () -> assertEquals(Set.of("served"), Set.copyOf(answers())));
    soft.check(
        "no secret is in the record or a log",
        () ->
            DiskContents.assertNoFileContains(
                List.of(unlockKey, "SWMTKN-"),
                node1.file("/var/lib/swarm-adopt"),
                node1.file("/run/swarm-adopt.log"),
                node1.log("killed")));

    lab.journal().step("finish");
    managers.forEach(manager -> assertTrue(Files.exists(setAsideDirectory(manager))));
    assertContains(adopt("--finish", "--yes").ok(), "Adoption finished");
    managers.forEach(manager -> assertFalse(Files.exists(setAsideDirectory(manager))));
    soft.check("the swarm is healthy", () -> node1.swarm("health").ok());
  }

  @Test
  void oneCommandReturnsAllManagersToDocker() throws IOException {
    createSwarm();
    List<String> objects = docker.objects();
    SshHost.startShared(node2, node1);
    SshHost.startShared(node3, node1);
    assertContains(adopt("--yes", identity).ok(), "Swarm adopted.");

    lab.journal().step("revert");
    adopt("--revert", "--yes").ok();

    for (Host manager : managers) {
      assertEquals("true", manager.docker("info", "--format={{.Swarm.ControlAvailable}}").line());
    }
    docker.awaitServices("web 4/4", "db 1/1", "console 3/3");
    assertSameLines(objects, docker.objects());
    awaitRows();
  }

  @Test
  void spareMachineAdoptsWithTheRollbackSpecsAndIsReleasedByARevert() throws IOException {
    Host spare = node2;
    Stream.of(node1, spare, node3).parallel().forEach(host -> host.engine().start());
    node1.docker("swarm", "init", "--autolock", "--advertise-addr", node1.address()).ok();
    String token = node1.docker("swarm", "join-token", "-q", "manager").line();
    node3.docker("swarm", "join", "--token", token, DockerHosts.endpoint(node1)).ok();
    node1.daemon().start();
    createService(
        node1, "console", "--constraint=node.role==manager --label=v=1", "exec sleep 100000");
    node1.docker("service", "update", "--detach", "--label-add=v=2", "console").ok();
    docker.awaitServices("console 1/1");
    SshHost.startShared(node3, node1);
    Path key = SshHost.startShared(spare, node1);

    assertContains(
        adopt("--yes", "--identity=" + key, "--spare=ssh://root@" + spare.address()).ok(),
        "Swarm adopted.");
    String format =
        "--format={{.PreviousSpec.Labels.v}} {{.PreviousSpec.TaskTemplate.Placement.Constraints}}";
    soft.check(
        "the rollback spec is as before",
        () ->
            assertEquals(
                "1 [node.role==manager]",
                node1.daemon().docker("service", "inspect", format, "console").line()));

    lab.journal().step("revert");
    adopt("--revert", "--yes").ok();
    docker.awaitServices("console 1/1");
    assertEquals("inactive", spare.docker("info", "--format={{.Swarm.LocalNodeState}}").line());
  }

  private void createSwarm() throws IOException {
    lab.journal().step("a Docker swarm whose leader is node2");
    Stream.of(node1, node2, node3, worker).parallel().forEach(host -> host.engine().start());
    node2.docker("swarm", "init", "--autolock", "--advertise-addr", node2.address()).ok();
    for (Host host : List.of(node1, node3, worker)) {
      String token =
          node2
              .docker("swarm", "join-token", "-q", host.equals(worker) ? "worker" : "manager")
              .line();
      host.docker("swarm", "join", "--token", token, DockerHosts.endpoint(node2)).ok();
    }
    node1.daemon().start();
    node2.docker("network", "create", "--driver=overlay", "--attachable", "front").ok();
    // Docker's virtual IPs need IPVS in the kernel.
    createService(
        node2,
        "web",
        "--replicas=4 --network=front --endpoint-mode=dnsrr",
        "echo web >/www/index.html; exec httpd -f -p 80 -h /www");
    createService(
        node2,
        "console",
        "--mode=global --constraint=node.role!=worker --constraint=node.platform.os==linux",
        "exec sleep 100000");
    createDatabase();
    docker.awaitServices("web 4/4", "db 1/1", "console 3/3");
    worker
        .docker(
            "run",
            "--detach",
            "--name=" + CLIENT,
            "--network=front",
            "busybox",
            "sh",
            "-c",
            REQUESTS)
        .ok();
    Poller.await("the first answer", LIMIT, () -> !answers().isEmpty());
    identity = "--identity=" + SshHost.startShared(node1, node1);
  }

  /** The database has no constraint in the end, so only the adoption keeps it with its volume. */
  private void createDatabase() {
    RealImages.postgres("postgres:15", managers);
    String create =
        "service create --detach --no-resolve-image --name=db --constraint=node.hostname==node2"
            + " --mount=src=rows,dst=/var/lib/postgresql/data -e POSTGRES_PASSWORD_FILE=/etc/group"
            + " --stop-signal=INT postgres:15";
    node2.docker(create.split(" ")).ok();
    Poller.await(
        "the rows are written",
        LIMIT,
        () -> sql("create table t as select generate_series(1, 1000)").succeeded());
    node2
        .docker("service", "update", "--detach", "--constraint-rm=node.hostname==node2", "db")
        .ok();
  }

  private CommandResult sql(String statement) {
    List<String> running = containers(node2, "db");
    assertEquals(1, running.size());
    return node2.docker("exec", running.getFirst(), "psql", "-U", "postgres", "-tAc", statement);
  }

  private void awaitRows() {
    Poller.await("the rows", LIMIT, () -> sql("select count(*) from t").line().equals("1000"));
  }

  private List<String> answers() {
    return worker
        .run("docker", "--host=" + worker.engine().url(), "logs", CLIENT)
        .ok()
        .lines()
        .toList();
  }

  private void killClientWhileTheOnlyManagerIsStopped() throws IOException {
    lab.journal()
        .step("the client's process group is killed while Docker's only manager is stopped");
    Path hold = Files.createFile(node1.disk().resolve("hold"));
    List<String> words =
        new ArrayList<>(List.of("sh", "-c", "echo $$ >/run/client; exec setsid \"$@\"", "sh"));
    words.addAll(command("--yes", identity));
    Process client = node1.start(words, Map.of(), node1.log("killed"));
    Poller.await(
        "Docker has stopped",
        RUN_LIMIT,
        () -> !client.isAlive() || Files.exists(hold.resolveSibling("held")));
    assertTrue(client.isAlive(), Files.readString(node1.log("killed")));
    node1.run("bash", "-c", "kill -KILL -- -$(cat /run/client)").ok();
    assertRefused(adopt("--yes"), "another 'swarm adopt --cluster' is running");
    Files.delete(hold);
    Poller.await(
        "node1 is adopted", LIMIT, () -> new AdoptCommandDriver(node1).phase().equals("adopted"));
  }

  private CommandResult adopt(String... flags) {
    CommandResult result = ExternalCommands.run(node1.inside(command(flags)), Map.of(), RUN_LIMIT);
    lab.journal().ran(result);
    return result;
  }

  private List<String> command(String... flags) {
    List<String> words = new ArrayList<>(List.of("env", "SWARM_HOST=" + node1.daemon().url()));
    words.addAll(
        List.of(DaemonProcess.program().toString(), "adopt", "--cluster", "--timeout=90s"));
    words.addAll(List.of(flags));
    return words;
  }
}
