package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.SharedFixture;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code swarm exec} on a manager with the older engine and a worker with the newer one. */
@NeedsHosts
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ExecIT {
  private static final int PIPED_MEGABYTES = 200;
  private static final long GROWTH_KILOBYTES_MAX = 80 << 10;

  /**
   * Longer than the heartbeat timeout, and than the engine waits for a finished command's reader.
   */
  private static final Duration STALL = Duration.ofSeconds(4);

  @RegisterExtension final SharedFixture fixture = new SharedFixture("exec", this::startCluster);

  private final List<Process> clients = new ArrayList<>();
  private ScenarioLog log;
  private Host manager;
  private Host worker;
  private Host docker;
  private SwarmDriver swarm;

  @SharedFixture.Initializer
  private void startCluster(TestEnvironment environment) {
    log = environment.journal();
    manager = environment.host("manager0");
    worker = environment.host("worker0");
    docker = environment.host("stock0");
    manager.engine().of(EngineKind.STOCK);
    swarm = SwarmSetup.start(manager, worker);
    swarm.joinDockerEngine(docker);
    String create =
        "service create -d --no-resolve-image --name app --mode global --user 1234:5678 --env"
            + " COLOR=blue --ulimit nofile=777 --hostname {{.Node.Hostname}}-task"
            + " --stop-grace-period 0s busybox sleep 100000";
    manager.swarm(create.split(" ")).ok();
    swarm.awaitReplicas("app", 3);
  }

  @AfterEach
  void stopClients() {
    for (Process client : clients) {
      client.descendants().forEach(ProcessHandle::destroyForcibly);
      client.destroyForcibly();
    }
    clients.clear();
  }

  private CommandResult shell(String node, String script) {
    return manager.swarm("exec", "--node", node, "app", "sh", "-c", script);
  }

  private Process start(ProcessBuilder client) throws IOException {
    client.environment().put("SWARM_HOST", manager.daemon().url());
    clients.add(client.start());
    return clients.getLast();
  }

  private Process startShell(String node, String script) throws IOException {
    String program = DaemonProcess.program().toString();
    return start(
        new ProcessBuilder(program, "exec", "-i", "--node", node, "app", "sh", "-c", script)
            .redirectError(ProcessBuilder.Redirect.appendTo(manager.log("exec").toFile())));
  }

  private static int exitCode(Process process) throws InterruptedException {
    assertTrue(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS), "the client did not exit");
    return process.exitValue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"manager0", "worker0"})
  void commandRunsAsTheTaskAndIsLoggedWithoutItsArguments(String node) throws IOException {
    CommandResult result =
        shell(
            node,
            "echo $(id -u):$(id -g) $COLOR $(ulimit -n) $(hostname); echo s3cret >&2; exit 7");

    assertEquals("1234:5678 blue 777 " + node + "-task\n", result.out());
    assertEquals("s3cret\n", result.err());
    assertEquals(7, result.code());
    String logs = Files.readString(manager.log("swarm")) + Files.readString(worker.log("swarm"));
    String audit =
        "(?s).*\"caller\":\"user root\",\"operation\":\"Exec/Run\",\"object\":\"app\\.\\S+\","
            + "\"result\":\"exited with code 7\",\"detail\":\"session=\\w+ node=%s program=sh\"}\n.*"
                .formatted(node);
    assertTrue(logs.matches(audit), logs);
    assertFalse(logs.contains("s3cret"), logs);

    CommandResult missing = manager.swarm("exec", "--node", node, "app", "nope");
    assertTrue(List.of(126, 127).contains(missing.code()), missing::toString);
    assertTrue(missing.out().isEmpty() && missing.err().contains("not found"), missing::toString);
  }

  @Test
  @FullSuiteOnly
  void largeStreamArrivesIntactWithBoundedMemoryDespiteAStalledReader() throws Exception {
    long managerBefore = resetPeakMemory(manager);
    long workerBefore = resetPeakMemory(worker);
    Process cat = startShell("worker0", "exec cat");
    FutureTask<byte[]> sent = new FutureTask<>(() -> writeRandom(cat.getOutputStream()));
    Thread.ofPlatform().daemon().start(sent);

    Poller.assertStaysTrue("the node is Ready", STALL, () -> swarm.status(worker).equals("Ready"));
    assertFalse(sent.isDone(), "the stalled reader did not stop the writer");
    log.step("the reader resumes");
    MessageDigest received = MessageDigest.getInstance("SHA-256");
    long bytes =
        cat.getInputStream()
            .transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), received));

    assertEquals(0, exitCode(cat));
    assertEquals((long) PIPED_MEGABYTES << 20, bytes);
    assertArrayEquals(sent.get(), received.digest());
    long managerGrowth = manager.daemon().kilobytes("VmHWM") - managerBefore;
    long workerGrowth = worker.daemon().kilobytes("VmHWM") - workerBefore;
    String growth =
        "peak growth: manager %d kB, worker %d kB".formatted(managerGrowth, workerGrowth);
    log.step(growth);
    assertTrue(Math.max(managerGrowth, workerGrowth) < GROWTH_KILOBYTES_MAX, growth);
  }

  /** Makes the kernel forget the daemon's peak in earlier tests, and returns its current use. */
  private static long resetPeakMemory(Host host) throws IOException {
    Files.writeString(Path.of("/proc/" + host.daemon().pid() + "/clear_refs"), "5");
    return host.daemon().kilobytes("VmRSS");
  }

  @Test
  @FullSuiteOnly
  void outputOfACommandThatExitsWhileTheReaderStallsIsComplete() throws Exception {
    // dd fills every buffer, reports how many blocks it wrote, and is killed.
    String fill =
        "busybox dd if=/dev/zero bs=4096 2>/dev/shm/dd & until [ \"$a\" = \"${b:-x}\" ]; do a=$b;"
            + " sleep 0.5; kill -USR1 $!; sleep 0.1; b=$(busybox grep out /dev/shm/dd | busybox"
            + " tail -1); done; kill -9 $!; echo $b > /dev/shm/blocks";
    Process older = startShell("manager0", fill);
    Process newer = startShell("worker0", fill);
    String blocks = "until [ -s /dev/shm/blocks ]; do sleep 0.1; done; cat /dev/shm/blocks";
    long olderBlocks = Long.parseLong(shell("manager0", blocks).line().replaceAll("\\+.*", ""));
    long newerBlocks = Long.parseLong(shell("worker0", blocks).line().replaceAll("\\+.*", ""));

    Poller.assertStaysTrue("the clients wait", STALL, () -> older.isAlive() && newer.isAlive());

    assertEquals(olderBlocks * 4096, older.getInputStream().readAllBytes().length);
    assertEquals(newerBlocks * 4096, newer.getInputStream().readAllBytes().length);
  }

  private static byte[] writeRandom(OutputStream to) throws Exception {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    Random random = new Random(1);
    byte[] megabyte = new byte[1 << 20];
    try (OutputStream out = new DigestOutputStream(to, digest)) {
      for (int i = 0; i < PIPED_MEGABYTES; i++) {
        random.nextBytes(megabyte);
        out.write(megabyte);
      }
    }
    return digest.digest();
  }

  @ParameterizedTest
  @ValueSource(strings = {"manager0", "worker0"})
  void terminalCarriesItsSizeAndCtrlCAndIsRestored(String node) throws Exception {
    Path device = manager.disk().resolve(node + ".tty");
    String session =
        "tty > %s; stty rows 30 cols 100; before=$(stty -g); %s exec -it --node %s app sh; code=$?;"
                .formatted(device, DaemonProcess.program(), node)
            + " [ $before = $(stty -g) ] && echo restored-$code";
    Process terminal =
        start(new ProcessBuilder("script", "-qec", session, "/dev/null").redirectErrorStream(true));

    awaitOutput(terminal, "$ ");
    type(terminal, "busybox stty size\r");
    awaitOutput(terminal, "30 100");
    String pty = Files.readString(device).strip();
    assertEquals(0, exitCode(start(new ProcessBuilder("stty", "-F", pty, "cols", "132"))));
    type(terminal, "until busybox stty size | busybox grep 132; do sleep 0.1; done\r");
    awaitOutput(terminal, "30 132");
    type(terminal, "sh -c 'echo asleep-$((1+1)); exec sleep 1000'\r");
    awaitOutput(terminal, "asleep-2");
    type(terminal, "\u0003");
    awaitOutput(terminal, "$ ");
    type(terminal, "exit 5\r");

    awaitOutput(terminal, "restored-5");
  }

  static void type(Process terminal, String keys) throws IOException {
    terminal.getOutputStream().write(keys.getBytes(UTF_8));
    terminal.getOutputStream().flush();
  }

  static void awaitOutput(Process process, String text) {
    InputStream in = process.getInputStream();
    StringBuilder seen = new StringBuilder();
    Poller.await(
        "the output has " + text,
        LIMIT,
        () -> {
          while (in.available() > 0 && seen.indexOf(text) < 0) {
            seen.append((char) in.read());
          }
          assertTrue(seen.indexOf(text) >= 0, seen::toString);
          return true;
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"manager0", "worker0"})
  void disconnectStopsTheCommandAndItsChildren(String node) throws IOException {
    Process client = startShell(node, "sleep 4242 & echo ready; wait");
    awaitOutput(client, "ready");

    client.destroyForcibly();

    Poller.await("the command is gone", LIMIT, () -> !shell(node, "ps").ok().contains("4242"));
  }

  @Test
  void sessionEndsWhenItsTaskStops() throws Exception {
    String create =
        "service create -d --no-resolve-image --name brief --constraint node.role==manager";
    manager.swarm((create + " --stop-grace-period 0s busybox sleep 100000").split(" ")).ok();
    swarm.awaitReplicas("brief", 1);
    String program = DaemonProcess.program().toString();
    Process client =
        start(new ProcessBuilder(program, "exec", "brief.1", "sh", "-c", "echo ready; sleep 1000"));
    awaitOutput(client, "ready");

    manager.swarm("service", "rm", "brief").ok();

    // The engine reports the kill, unless it has removed the container first.
    assertTrue(List.of(137, 125).contains(exitCode(client)));
  }

  @Test
  void daemonWithNoExecRefuses() {
    worker.daemon().stop();
    worker.daemon().start("--engine", worker.engine().url(), "--no-exec");
    swarm.awaitReady(worker);

    CommandResult refused = shell("worker0", "true");

    assertEquals(125, refused.code());
    assertTrue(refused.err().contains("exec is disabled on the node"), refused::toString);

    worker.daemon().stop();
    worker.daemon().start();
    Poller.await("exec works again", LIMIT, () -> shell("worker0", "true").succeeded());
  }

  @Test
  void dockerEngineWorkerIsNamedWithItsContainer() {
    CommandResult refused = shell("stock0", "true");

    String container = docker.docker("ps", "--format", "{{.Names}}").line();
    assertEquals(125, refused.code());
    assertTrue(refused.err().contains("on node stock0"), refused::toString);
    assertTrue(refused.err().contains("docker exec -it " + container + " "), refused::toString);
  }
}
