package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BusyboxImage;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SharedFixture;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code swarm port-forward} and {@code swarm exec --image} on a manager with the older
 * engine and a worker with the newer one.
 */
@NeedsHosts
@FullSuiteOnly
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TaskAccessIT {
  /** One server listens only on loopback, and the other only on the task's own address. */
  private static final String SERVERS =
      "httpd -p $(hostname -i):8081 -h /www; exec httpd -f -p 127.0.0.1:8080 -h /www";

  private static final String LIMITS =
      "id -u; id -G; ulimit -n; busybox grep CapBnd /proc/self/status";

  @RegisterExtension
  final SharedFixture fixture = new SharedFixture("task-access", this::startCluster);

  private final List<Process> clients = new ArrayList<>();
  private Host manager;
  private Host worker;
  private SwarmDriver swarm;

  @SharedFixture.Initializer
  private void startCluster(TestEnvironment environment) {
    manager = environment.host("manager0");
    worker = environment.host("worker0");
    manager.engine().of(EngineKind.STOCK);
    swarm = SwarmSetup.start(manager, worker);
    String create =
        "service create -d --no-resolve-image --name app --mode global --user 1234:5678 --group 42"
            + " --cap-drop NET_RAW --ulimit nofile=777 --stop-grace-period 0s busybox sh -c";
    manager.swarm(words(create, SERVERS).toArray(String[]::new)).ok();
    swarm.awaitReplicas("app", 2);
  }

  @AfterEach
  void killClients() {
    for (Process client : clients) {
      client.descendants().forEach(ProcessHandle::destroyForcibly);
      client.destroyForcibly();
    }
    clients.clear();
  }

  private static List<String> words(String line, String... more) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.addAll(List.of(more));
    return words;
  }

  private CommandResult run(String line, String... more) {
    return manager.swarm(words(line, more).toArray(String[]::new));
  }

  /** Starts a client on the manager, and waits for a text in its output. */
  private void start(String awaited, String line, String... more) {
    List<String> command = words(line, more);
    command.addFirst(DaemonProcess.program().toString());
    var log = manager.log("client-" + Integer.toHexString(command.hashCode()));
    clients.add(manager.start(command, Map.of("SWARM_HOST", manager.daemon().url()), log));
    Poller.await(
        "the client prints " + awaited, LIMIT, () -> Files.readString(log).contains(awaited));
  }

  private String page(int port) {
    return manager.run("curl", "-sm5", "http://127.0.0.1:" + port).out();
  }

  private static List<String> debugContainers(Host host) {
    return host.docker("ps", "-aq", "--filter=label=dev.swarm.debug.node").ok().lines().toList();
  }

  private static void awaitRemoval(Host host) {
    Poller.await("the debug container is gone", LIMIT, () -> debugContainers(host).isEmpty());
  }

  private void startSleeper(Host host, String name) {
    start(
        name,
        "exec --image busybox --node " + host.name() + " app sh -c",
        "echo " + name + "; sleep 9999");
    assertEquals(1, debugContainers(host).size());
  }

  private Host host(String name) {
    return name.equals(manager.name()) ? manager : worker;
  }

  @ParameterizedTest
  @ValueSource(strings = {"manager0", "worker0"})
  void forwardReachesAnyLocalAddressAndFollowsATaskWhoseDebugContainerEndsWithIt(String node) {
    start("Forwarding", "port-forward --node " + node + " app 8080");
    start("Forwarding", "port-forward --node " + node + " app 9000:8081");
    Poller.await("the server answers", LIMIT, () -> page(8080).equals(BusyboxImage.PAGE));
    assertEquals(BusyboxImage.PAGE, page(9000));
    String task = host(node).docker("ps", "-q", "--filter=name=app").line();
    startSleeper(host(node), "beside");

    host(node).docker("kill", task).ok();

    awaitRemoval(host(node));
    Poller.await("the new task answers", LIMIT, () -> page(8080).equals(BusyboxImage.PAGE));
    swarm.awaitReplicas("app", 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"manager0", "worker0"})
  void debugContainerSharesTheNetworkProcessesUserAndLimits(String node) {
    String debug = "exec --image busybox --node " + node + " app";
    String inTask = run("exec --node " + node + " app sh -c", LIMITS).ok();

    CommandResult result =
        run(
            debug + " sh -c",
            LIMITS
                + "; wget -qO- 127.0.0.1:8080; cat /proc/1/comm /proc/1/root/www/index.html; exit"
                + " 7");

    assertEquals(inTask + BusyboxImage.PAGE + "httpd\n" + BusyboxImage.PAGE, result.out());
    assertEquals(7, result.code(), result::toString);
    String piped = "exec -i --image busybox --node " + node + " app cat";
    assertEquals("input", manager.daemon().swarmWithInput("input", piped.split(" ")).line());
    CommandResult missing = run(debug + " nope");
    assertTrue(missing.code() == 127 && missing.err().contains("not found"), missing::toString);
    CommandResult hint = run("exec --node " + node + " app nope");
    assertTrue(hint.err().contains("swarm exec --image busybox app"), hint::toString);
    awaitRemoval(host(node));
  }

  @ParameterizedTest
  @ValueSource(strings = {"manager0", "worker0"})
  void debugContainerIsRemovedWhenItsClientIsKilled(String node) {
    startSleeper(host(node), "killed");

    killClients();

    awaitRemoval(host(node));
  }

  @Test
  void debugContainerIsRemovedAfterItsDaemonCrashes() {
    startSleeper(worker, "orphan");

    worker.daemon().kill();
    worker.daemon().start();

    awaitRemoval(worker);
    swarm.awaitReady(worker);
    Poller.await("exec works again", LIMIT, () -> run("exec --node worker0 app true").succeeded());
  }

  @Test
  void terminalWithoutACommandGetsTheImagesShell() throws Exception {
    worker.docker("run", "--name=base", "--network=none", "busybox", "true").ok();
    worker.docker("commit", "--change=CMD [\"sh\"]", "base", "tools").ok();
    String command =
        "%s -H %s exec --image tools --node worker0 app; echo code-$?"
            .formatted(DaemonProcess.program(), manager.daemon().url());
    Process terminal =
        new ProcessBuilder("script", "-qec", command, "/dev/null")
            .redirectErrorStream(true)
            .start();
    clients.add(terminal);

    ExecIT.awaitOutput(terminal, "$ ");
    ExecIT.type(terminal, "exit 5\r");

    ExecIT.awaitOutput(terminal, "code-5");
    awaitRemoval(worker);
    assertTrue(worker.docker("rm", "base").succeeded());
  }
}
