package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BusyboxImage;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.core.model.spec.LifecycleHook;
import dev.swarm.core.model.spec.LifecycleHooks;
import docker.swarmkit.v1.ContainerSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests sidecars and lifecycle hooks on a worker with the newer engine and a manager with the
 * older.
 */
@NeedsHosts
@FullSuiteOnly
@Timeout(value = 8, unit = TimeUnit.MINUTES)
final class SidecarIT {
  private static final String CREATE = "service create -d --no-resolve-image --restart-delay 1s ";
  private static final String IDLE = "trap exit TERM; sleep 9999 & wait";
  private static final String SERVER =
      "httpd -p 8080 -h /www; httpd -p $(hostname -i):8081 -h /www; " + IDLE;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("sidecar");
  private final Host manager = lab.host("manager0");
  private final Host worker = lab.host("worker0");
  private final SwarmDriver swarm = SwarmDriver.of(manager);

  @BeforeEach
  void startSwarm() {
    manager.engine().of(EngineKind.STOCK);
    SwarmSetup.start(manager, worker);
    run("network create -d overlay net").ok();
    create(
        "--name web --network net --constraint node.role==manager", "httpd -p 80 -h /www; " + IDLE);
    swarm.awaitReplicas("web", 1);
  }

  @Test
  void hooksRunOncePerContainerOnBothEngines() throws IOException {
    lab.journal().step("the newer engine");
    checkHooks(worker);
    lab.journal().step("the older engine");
    checkHooks(manager);
  }

  @Test
  void sidecarsFollowTheirOwnerThroughCrashesAnUpdateAndADrain() {
    createServices();

    lab.journal().step("the sidecars are in the owner's namespaces");
    checkSidecars(worker);

    lab.journal().step("a restarted daemon keeps the containers");
    List<String> before = containers(worker);
    worker.daemon().stop();
    worker.daemon().start();
    awaitTogether(worker, "");
    assertEquals(before, containers(worker));

    lab.journal().step("the owner crashes");
    followsOwner(worker, () -> worker.docker("kill", container(worker, "vpn")).ok());

    lab.journal().step("the owner is updated");
    followsOwner(worker, () -> run("service update -d --no-resolve-image --force vpn").ok());

    lab.journal().step("the owner crashes while the manager is down");
    String owner = container(worker, "vpn");
    manager.daemon().stop();
    worker.docker("kill", owner).ok();
    awaitSameNamespaces(worker, owner);
    manager.daemon().start();
    awaitTogether(worker, owner);

    lab.journal().step("the node is drained");
    swarm.availability(worker, "drain");
    checkSidecars(manager);
    SwarmDriver.awaitContainers(Map.of(worker, 0));
    followsOwner(manager, () -> manager.docker("kill", container(manager, "vpn")).ok());
  }

  private void createServices() {
    swarm.availability(manager, "pause");
    create(
        "--name vpn --network net -p 8000:8080 --host extra:10.9.8.7 --label"
            + " dev.swarm.ipc=shareable",
        IDLE);
    run(
            CREATE
                + "--name app --sidecar-of vpn --restart-condition none --health-interval 1s"
                + " --health-cmd",
            "wget -qO- $(hostname -i):8081",
            "busybox",
            "sh",
            "-c",
            SERVER)
        .ok();
    create("--name tool --sidecar-of vpn --sidecar-shares network,pid,ipc", IDLE);
    create("--name chained --sidecar-of app", IDLE);
    awaitTogether(worker, "");
    swarm.availability(manager, "active");
  }

  private void checkSidecars(Host host) {
    awaitTogether(host, "");
    assertNotEquals(namespace(host, "vpn", "pid"), namespace(host, "app", "pid"));
    assertEquals(namespace(host, "vpn", "pid"), namespace(host, "tool", "pid"));
    assertEquals(namespace(host, "vpn", "ipc"), namespace(host, "tool", "ipc"));
    for (String sidecar : List.of("app", "chained")) {
      assertEquals(BusyboxImage.PAGE, run("exec " + sidecar + " wget -qO- web").ok());
      assertTrue(run("exec " + sidecar + " cat /etc/hosts").ok().contains("10.9.8.7"));
    }
    assertEquals(BusyboxImage.PAGE, run("exec --image busybox app wget -qO- web").ok());
    Poller.await(
        "the owner's port reaches the sidecar",
        LIMIT,
        () ->
            manager.run("curl", "-sm5", host.address() + ":8000").out().equals(BusyboxImage.PAGE));
    String stats = run("stats").ok();
    assertTrue(stats.lines().anyMatch(line -> line.matches("app\\b.*\\d ?\\w?i?B.*")), stats);
    checkPortForward();
  }

  /**
   * The server listens only on the owner's address, which the sidecar's container does not list.
   */
  private void checkPortForward() {
    Process forward =
        manager.start(
            List.of(DaemonProcess.program().toString(), "port-forward", "app", "9000:8081"),
            Map.of("SWARM_HOST", manager.daemon().url()),
            manager.log("port-forward"));
    try {
      Poller.await(
          "the forwarded port answers",
          LIMIT,
          () -> manager.run("curl", "-sm5", "127.0.0.1:9000").out().equals(BusyboxImage.PAGE));
    } finally {
      forward.descendants().forEach(ProcessHandle::destroyForcibly);
      forward.destroyForcibly();
    }
  }

  /** Only {@code host} is active meanwhile, so that the owner's next task also runs there. */
  private void followsOwner(Host host, Runnable change) {
    String owner = container(host, "vpn");
    if (host.equals(worker)) {
      swarm.availability(manager, "pause");
    }
    change.run();
    awaitTogether(host, owner);
    swarm.availability(manager, "active");
  }

  private void awaitTogether(Host host, String formerOwner) {
    awaitSameNamespaces(host, formerOwner);
    List.of("vpn", "app", "tool", "chained").forEach(service -> swarm.awaitReplicas(service, 1));
  }

  private static void awaitSameNamespaces(Host host, String formerOwner) {
    Poller.await(
        "the sidecars are in the network namespace of the owner's new container",
        LIMIT,
        () -> {
          String owner = container(host, "vpn");
          if (owner.isEmpty() || owner.equals(formerOwner)) {
            return false;
          }
          String network = namespace(host, "vpn", "net");
          return network.startsWith("net:")
              && List.of("app", "tool", "chained").stream()
                  .allMatch(sidecar -> namespace(host, sidecar, "net").equals(network));
        });
  }

  private void checkHooks(Host host) throws IOException {
    Path directory = Files.createDirectories(host.disk().resolve("hooks"));
    Path record = directory.resolve("record");
    String options =
        "--network net --constraint node.hostname==%s --mount type=bind,src=%s,dst=/out --mount dst=/own"
            .formatted(host.name(), directory);
    ContainerSpec.Builder hooks = ContainerSpec.newBuilder();
    LifecycleHooks.PRE_START.set(
        hooks, List.of(shell("wget -qO /own/page web && echo pre_start >> /out/record")));
    LifecycleHooks.POST_START.set(
        hooks,
        List.of(
            new LifecycleHook(
                shell(
                        "echo post_start $(id -u) $PWD $A >> /out/record; until ls /out/go; do"
                            + " sleep 1; done")
                    .command(),
                "0",
                "/www",
                List.of("A={{b}}"),
                false,
                "",
                false),
            shell("cat /own/page >> /out/record")));
    LifecycleHooks.PRE_STOP.set(hooks, List.of(shell("echo pre_stop >> /out/record; sleep 9999")));
    createWithHooks(
        "--name hooked " + options,
        hooks,
        "trap 'echo signal >> /out/record; exit' TERM; sleep 9999 & wait");
    Poller.await(
        "the post_start hook runs",
        LIMIT,
        () -> Files.exists(record) && Files.readString(record).contains("post_start"));
    assertEquals("0/1", swarm.replicas("hooked"));
    host.daemon().stop();
    host.daemon().start();
    Files.createFile(directory.resolve("go"));
    swarm.awaitReplicas("hooked", 1);
    assertFalse(run("exec hooked env").ok().contains("dev.swarm"));

    run("service rm hooked").ok();
    Poller.await("the task has stopped", LIMIT, () -> container(host, "hooked").isEmpty());
    assertEquals(
        "pre_start\npost_start 0 /www {{b}}\n" + BusyboxImage.PAGE + "pre_stop\nsignal\n",
        Files.readString(record));

    for (LifecycleHooks phase : List.of(LifecycleHooks.PRE_START, LifecycleHooks.POST_START)) {
      phase.set(hooks.clear(), List.of(shell("echo broken >&2; exit 3")));
      createWithHooks("--name failing --restart-condition none " + options, hooks, IDLE);
      String error =
          "hook %s[0] exited with code 3: %s"
              .formatted(phase.key(), phase == LifecycleHooks.PRE_START ? "broken" : "its output");
      Poller.await(error, LIMIT, () -> run("service ps --no-trunc failing").ok().contains(error));
      assertEquals("", container(host, "failing"));
      run("service rm failing").ok();
    }
  }

  private static LifecycleHook shell(String script) {
    return LifecycleHook.of("sh", "-c", script);
  }

  private void createWithHooks(String options, ContainerSpec.Builder hooks, String script) {
    List<String> words = new ArrayList<>();
    hooks.getEnvList().forEach(entry -> words.addAll(List.of("--env", entry)));
    words.addAll(List.of("busybox", "sh", "-c", script));
    run(CREATE + options, words.toArray(String[]::new)).ok();
  }

  private void create(String options, String script) {
    run(CREATE + options + " busybox sh -c", script).ok();
  }

  private CommandResult run(String line, String... more) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.addAll(List.of(more));
    return manager.swarm(words.toArray(String[]::new));
  }

  private static String container(Host host, String service) {
    return host.docker("ps", "-q", "--filter=label=com.docker.swarm.service.name=" + service)
        .ok()
        .strip();
  }

  private static List<String> containers(Host host) {
    return host.docker("ps", "-q").ok().lines().toList();
  }

  /** Returns a text such as {@code net:[4026531840]}; empty if the service has no container. */
  private static String namespace(Host host, String service, String kind) {
    String path = "/proc/self/ns/" + kind;
    CommandResult link = host.docker("exec", container(host, service), "busybox", "readlink", path);
    return link.succeeded() ? link.line() : "";
  }
}
