package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.ContainerEngineProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsPlugins;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.e2e.lab.TestPlugins;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * With default settings, and from either client, a task starts neither without its data nor beside
 * a second writer. Each service starts on the worker, and the manager is the node that it could
 * move to.
 */
@NeedsHosts
@FullSuiteOnly
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class DataDefaultsIT {
  /** The first task stores its ID. A task that finds another's lock records the overlap. */
  private static final String WRITER =
      """
      [ -s /data/id ] || hostname >/data/id
      [ -e /data/lock ] && touch /data/overlap
      touch /data/lock
      trap 'busybox rm /data/lock; exit' TERM
      sleep 9999 & wait
      """;

  private static final String FILE =
      """
      version: "3.8"
      services:
        db:
          image: busybox
          init: true
          command: [sh, -c, "[ -s /data/id ] || hostname >/data/id; exec sleep 9999"]
          volumes: ["%s:/data"]
          deploy: {update_config: {monitor: 1s}, placement: {constraints: [node.hostname==%s]}}
      volumes: {data: {}}
      """;

  enum Client {
    SWARM,
    DOCKER
  }

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("data-defaults");
  private final Host manager = lab.host("manager0");
  private final Host worker = lab.host("worker0");
  private final SwarmDriver swarm = SwarmDriver.of(manager);
  private final Path hostPath = lab.directory().resolve("host-path");

  /** What each service's first task has written. */
  private final Map<String, String> data = new HashMap<>();

  private Client client = Client.SWARM;

  @ParameterizedTest
  @EnumSource
  void tasksWaitForTheirNodeUnlessTheirDataCanMove(Client chosen) throws IOException {
    manager.engine().of(EngineKind.STOCK);
    start(chosen);
    // The kernel ignores the type of a bind mount, so this volume needs no NFS server.
    String sharedVolume =
        "source=shared,volume-opt=type=nfs,volume-opt=o=bind,volume-opt=device="
            + Files.createDirectory(lab.directory().resolve("shared"));
    create("stateless", "type=tmpfs");
    create("local", "source=local");
    create("path", "type=bind,source=" + hostPath);
    create("shared", sharedVolume);

    step("a Down node's writers wait: local volume, host path and shared storage");
    worker.partition();
    awaitOn(manager, "stateless");
    assertManagerKeepsRunning(1);
    assertHealthNames(
        "service local: 1 task waits for node worker0 indefinitely",
        "service path waits for Down node worker0",
        "service shared: 1 task waits for node worker0 indefinitely",
        "--leave-volumes worker0");
    worker.heal();
    swarm.awaitReady(worker);
    List.of("local", "path", "shared").forEach(service -> assertHasData(worker, service));

    step("a drain moves the volume and the task on shared storage; the host path's task waits");
    String prediction = manager.swarm("whatif", "--drain", worker.name()).out();
    assertTrue(prediction.contains("host path " + hostPath), prediction);
    assertFalse(prediction.contains("left behind"), prediction);
    run("node update --availability drain " + worker).ok();
    assertHasData(manager, "local");
    assertHasData(manager, "shared");
    SwarmDriver.awaitContainers(Map.of(worker, 0));
    assertWaits("path", hostPath.toString());
    run("node update --availability active " + worker).ok();
    assertHasData(worker, "path");

    step("after node rm, the tasks wait until the operator gives up the data");
    create("lost", "source=lost");
    worker.powerOff();
    run("node rm --force " + worker).ok();
    assertWaits("lost", "swarm volume resolve lost");
    assertWaits("path", "swarm volume resolve " + hostPath);
    manager.swarm("volume", "resolve", "lost").ok();
    manager.swarm("volume", "resolve", hostPath.toString()).ok();
    assertStartsEmpty(manager, "lost");
    assertStartsEmpty(manager, "path");
  }

  @ParameterizedTest
  @EnumSource
  void updatesKeepTheDataAndItsSingleWriter(Client chosen) throws IOException {
    manager.engine().of(EngineKind.STOCK);
    start(chosen);
    create("local", "source=local");
    create("path", "type=bind,source=" + hostPath);

    step("start-first stops first");
    run("service update --force --update-order start-first local").ok();
    assertHasData(worker, "local");
    assertFalse(hasOverlapped("local"));

    step("a single writer is not scaled");
    run("service scale local=2").assertRejected("volume local", "dev.swarm.multiple-writers");
    run("service update --replicas 2 path").assertRejected(hostPath.toString());

    renameMount();
    excludeDataNode();
    excludeDataNodeInADeploy();

    step("the consent to several writers allows start-first and scaling");
    run("service update --force " + consent("multiple-writers") + " local").ok();
    assertTrue(hasOverlapped("local"));
    run("service scale local=2").ok();
  }

  @ParameterizedTest
  @EnumSource
  @NeedsPlugins
  void writerOfAClusterVolumeWaitsInAPartition(Client chosen) {
    List.of(manager, worker).forEach(host -> host.engine().sharingMounts());
    start(chosen);
    TestPlugins plugins = new TestPlugins(lab);
    List.of(manager, worker).forEach(host -> plugins.installDisks(host, "a"));
    Poller.await(
        "the volume exists",
        LIMIT,
        () -> run("volume create --driver disks --type mount disk").succeeded());
    create("db", "type=cluster,source=disk");

    worker.partition();
    swarm.awaitStatus(worker, "Down");
    assertManagerKeepsRunning(0);
    assertHealthNames("service db", "--availability drain worker0");

    step("a drain of the Down node releases the volume");
    worker.powerOff();
    run("node update --availability drain " + worker).ok();
    assertHasData(manager, "db");
  }

  private void renameMount() throws IOException {
    step("a renamed mount needs consent from swarm, and keeps its data");
    String rename = "service update --mount-add source=%s,target=/data %slocal";
    if (client == Client.SWARM) {
      run(rename.formatted("renamed", "")).assertRejected("volume local", "--yes");
      assertHasData(worker, "local");
      renameProjectDirectory();
    }
    String yes = client == Client.SWARM ? "--yes " : "";
    swarm.availability(manager, "pause");
    run(rename.formatted("renamed", yes)).ok();
    assertStartsEmpty(worker, "local");
    swarm.availability(manager, "active");

    step("a rollback is its own consent");
    run("service rollback local").ok();
    assertHasData(worker, "local");
  }

  private void renameProjectDirectory() throws IOException {
    Path project = Files.createDirectory(lab.directory().resolve("shop"));
    Path file = project.resolve("compose.yaml");
    String up = "compose --file " + file + " up --wait --pull never";
    Files.createDirectory(project.resolve("data"));
    Files.writeString(file, FILE.formatted("./data", worker));
    run(up).ok();
    data.put("shop_db", read("shop_db"));

    Files.move(project.resolve("data"), project.resolve("renamed"));
    Files.writeString(file, FILE.formatted("./renamed", worker));
    run(up).assertRejected("no longer mounts", "--yes");
    assertHasData(worker, "shop_db");
    run(up + " --yes").ok();
    assertStartsEmpty(worker, "shop_db");
  }

  private void excludeDataNode() {
    step("a constraint moves a volume, and is refused for a host path");
    String exclude = "service update --constraint-add node.hostname==" + manager;
    run(exclude + " local").ok();
    assertMovedOnReturn("local");
    run(exclude + " path").assertRejected(hostPath.toString(), "dev.swarm.leave-volumes");
    assertHasData(worker, "path");

    step("the consent to leave the data applies to one request");
    run(exclude + " " + consent("leave-volumes") + " path").ok();
    assertStartsEmpty(manager, "path");
    assertFalse(run("service inspect path").ok().contains("leave-volumes"));
  }

  private void excludeDataNodeInADeploy() throws IOException {
    step("a stack file's constraint moves a volume");
    Path file = lab.directory().resolve("stack.yaml");
    String deploy = "stack deploy --detach=false --resolve-image never -c " + file + " app";
    Files.writeString(file, FILE.formatted("data", worker));
    run(deploy).ok();
    data.put("app_db", read("app_db"));
    Files.writeString(file, FILE.formatted("data", manager));
    run(deploy).ok();
    assertMovedOnReturn("app_db");
  }

  private void start(Client chosen) {
    client = chosen;
    Concurrently.forEach(List.of(manager, worker), this::start);
    manager.swarm("init", "--advertise-addr", manager.address()).ok();
    worker.swarm("join", "--token", swarm.workerToken(), swarm.endpoint()).ok();
    swarm.awaitReady(worker);
  }

  private void start(Host host) {
    // Hosts share their file system, so each mounts its own directory at the path.
    String ownPath = host.disk().resolve("host-path").toString();
    host.run("sh", "-ec", "mkdir -p $0 $1; mount --bind $0 $1", ownPath, hostPath.toString()).ok();
    host.engine().start();
    host.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1").start();
  }

  private void create(String service, String mount) {
    swarm.availability(manager, "pause");
    run(
            "service create --detach --no-resolve-image --update-monitor 1s --rollback-monitor 1s --name %s --mount target=/data,%s busybox sh -c"
                .formatted(service, mount),
            WRITER)
        .ok();
    awaitOn(worker, service);
    data.put(service, read(service));
    swarm.availability(manager, "active");
  }

  private CommandResult run(String line, String... verbatim) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.addAll(List.of(verbatim));
    if (client == Client.SWARM) {
      return manager.swarm(words.toArray(String[]::new));
    }
    CommandResult result =
        ExternalCommands.run(ContainerEngineProcess.newerClient(manager.daemon().url(), words));
    lab.journal()
        .ran(new CommandResult("docker " + line, result.code(), result.out(), result.err()));
    return result;
  }

  /** Docker's client has only the label. */
  private String consent(String flag) {
    return client == Client.SWARM ? "--" + flag : "--label-add dev.swarm." + flag + "=true";
  }

  private void awaitOn(Host node, String service) {
    Poller.await(service + " runs on " + node, LIMIT, () -> swarm.count(service, node) == 1);
  }

  private String read(String service) {
    return manager
        .swarm("exec", service, "sh", "-c", "until [ -s /data/id ]; do sleep 1; done; cat /data/id")
        .line();
  }

  private boolean hasOverlapped(String service) {
    return manager.swarm("exec", service, "ls", "/data").ok().contains("overlap");
  }

  private void assertHasData(Host node, String service) {
    awaitOn(node, service);
    assertEquals(data.get(service), read(service), service);
  }

  /** Only Swarm's client knows that it must wait for a move. */
  private void assertMovedOnReturn(String service) {
    if (client == Client.SWARM) {
      assertEquals(1, swarm.count(service, manager));
    }
    assertHasData(manager, service);
  }

  private void assertStartsEmpty(Host node, String service) {
    awaitOn(node, service);
    assertNotEquals(data.get(service), read(service), service);
  }

  private void assertWaits(String service, String reason) {
    Poller.await(
        service + " waits",
        LIMIT,
        () ->
            run("service ps --no-trunc --filter desired-state=running " + service)
                .ok()
                .contains(reason));
    assertEquals(List.of(), swarm.placement(service));
  }

  /** Outlasts the delay after which one of several writers is replaced. */
  private void assertManagerKeepsRunning(int tasks) {
    Poller.assertStaysTrue(
        "no writer is replaced",
        RescheduleDelay.SHARED_STORAGE.plusSeconds(10),
        () -> manager.engine().tasks().size() == tasks);
  }

  private void assertHealthNames(String... words) {
    String health = manager.swarm("health").out();
    for (String word : words) {
      assertTrue(health.contains(word), health);
    }
  }

  private void step(String what) {
    lab.journal().step(what);
  }
}
