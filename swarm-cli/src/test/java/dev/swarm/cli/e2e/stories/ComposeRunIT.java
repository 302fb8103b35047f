package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import dev.swarm.testing.ComposeFixture;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs commands in a project: the service {@code old} on Engine 20.10, and {@code new} on a worker
 * with the newest engine.
 */
@NeedsHosts
@FullSuiteOnly
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ComposeRunIT {
  private static final String PROJECT =
      """
      == compose.yaml
      x-service: &service {image: busybox, command: sleep 9999, stop_grace_period: 1s, restart: always}
      services:
        old:
          <<: *service
          volumes: ["old:/data"]
          deploy: {placement: {constraints: [node.role == manager]}}
        new:
          <<: *service
          volumes: ["new:/data"]
          deploy: {placement: {constraints: [node.role == worker]}}
        web:
          <<: *service
          container_name: front
          environment: ["V=${V:-1}"]
          stop_grace_period: 5s
          deploy: {replicas: 2}
        tool: {<<: *service, profiles: [tools], depends_on: [web]}
      volumes: {old: {}, new: {}}
      """;

  @RegisterExtension
  final SharedFixture fixture = new SharedFixture("compose-run", this::startCluster);

  private final List<Process> clients = new ArrayList<>();
  private Host manager;
  private Host worker;
  private SwarmDriver swarm;
  private Path project;

  @SharedFixture.Initializer
  private void startCluster(TestEnvironment lab) {
    manager = lab.host("manager");
    worker = lab.host("worker");
    manager.engine().of(EngineKind.STOCK);
    List.of(manager, worker)
        .forEach(node -> node.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1"));
    swarm = SwarmSetup.start(manager, worker);
    project =
        assertDoesNotThrow(() -> ComposeFixture.write(manager.disk().resolve("shop"), PROJECT));
    shell("$UP --wait").ok();
  }

  @AfterEach
  void stopClients() {
    for (Process client : clients) {
      client.descendants().forEach(ProcessHandle::destroyForcibly);
      client.destroyForcibly();
    }
    clients.clear();
  }

  private String inProject(String script) {
    return """
    cd %s; export SWARM_HOST=%s S=%s
    export RUN="$S compose run --pull=never --rm" UP="$S compose up --pull=never -q"
    %s\
    """
        .formatted(project, manager.daemon().url(), DaemonProcess.program(), script);
  }

  private CommandResult shell(String script) {
    return manager.run("sh", "-c", inProject("exec </dev/null; " + script));
  }

  private Process start(String script) throws IOException {
    clients.add(
        new ProcessBuilder("sh", "-c", inProject(script)).redirectErrorStream(true).start());
    return clients.getLast();
  }

  private static void expect(int code, String error, CommandResult result) {
    assertTrue(result.code() == code && result.err().contains(error), result::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"old", "new"})
  void binaryInputArrivesWholeAndTheExitCodeReturns(String service) throws IOException {
    expect(
        7,
        "early",
        shell(
            "head -c 20000000 /dev/urandom >in; cat in | $RUN "
                + service
                + " sh -c 'echo early >&2; cat; exit 7' >out"));
    assertEquals(-1, Files.mismatch(project.resolve("in"), project.resolve("out")));
    assertEquals("unread", shell("$RUN " + service + " echo unread <in").line());
    expect(127, "not found", shell("echo | $RUN " + service + " nope"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"old", "new"})
  void outputIsCompleteIfTheJobExitsWhileItsReaderStalls(String service) throws IOException {
    // dd fills every buffer, reports how many blocks it wrote, and ends with the container.
    Process client =
        start(
            "$RUN -i "
                + service
                + " sh -c 'busybox dd if=/dev/zero bs=4096 2>/dd & until [ \"$a\" = \"${b:-x}\" ];"
                + " do a=$b; sleep 1; kill -USR1 $!; sleep 0.1; b=$(grep out /dd | busybox tail"
                + " -1); done; echo ${b%+*} >/data/blocks' 2>/dev/null");
    String blocks =
        shell(
                "$S compose exec "
                    + service
                    + " sh -c 'until [ -s /data/blocks ]; do sleep 0.1; done; cat /data/blocks'")
            .line();
    Poller.assertStaysTrue("the client waits", Duration.ofSeconds(3), client::isAlive);
    assertEquals(Long.parseLong(blocks) * 4096, client.getInputStream().readAllBytes().length);
  }

  @ParameterizedTest
  @ValueSource(strings = {"old", "new"})
  void terminalCarriesPromptsSizesAndCtrlC(String service) throws IOException {
    Process terminal =
        start(
            "script -qec 'tty >tty; stty rows 30 cols 100; $RUN "
                + service
                + " sh; echo code-$?' /dev/null");
    ExecIT.awaitOutput(terminal, "# ");
    ExecIT.type(terminal, "busybox stty size\r");
    ExecIT.awaitOutput(terminal, "30 100");
    start("stty -F $(cat tty) cols 132");
    ExecIT.type(terminal, "until busybox stty size | grep 132; do sleep 0.1; done\r");
    ExecIT.awaitOutput(terminal, "30 132");
    ExecIT.type(terminal, "sh -c 'echo asleep-$((1+1)); exec sleep 1000'\r");
    ExecIT.awaitOutput(terminal, "asleep-2");
    ExecIT.type(terminal, "\u0003");
    ExecIT.awaitOutput(terminal, "# ");
    ExecIT.type(terminal, "exit 5\r");
    ExecIT.awaitOutput(terminal, "code-5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"old", "new"})
  void lostClientStopsTheJobBeforeItsInputEnds(String service) throws IOException {
    Process client =
        start(
            "exec $RUN --name cut-"
                + service
                + " "
                + service
                + " sh -c 'cat; touch /data/committed'");
    ExecIT.type(client, "?");
    ExecIT.awaitOutput(client, "?");
    client.toHandle().destroyForcibly();
    Poller.await(
        "the job has failed",
        SwarmDriver.LIMIT,
        () -> manager.swarm("service", "ps", "shop_cut-" + service).ok().contains("Failed"));
    assertEquals(
        "12 b /data",
        shell(
                "A=b $S compose exec -u 12 -e A -w /data "
                    + service
                    + " sh -c '[ ! -e committed ] && echo $(id -u) $A $PWD'")
            .line());
  }

  @Test
  void jobWithAnIdlePipeSurvivesTheLeadersRestartAndGetsLaterInput() throws IOException {
    for (String service : List.of("old", "new")) {
      ExecIT.awaitOutput(
          start("$RUN " + service + " sh -c 'echo begun; echo got-$(cat); exit 7'"), "begun");
    }
    manager.daemon().stop();
    manager.daemon().start();
    Poller.await(
        "exec works again",
        SwarmDriver.LIMIT,
        () -> shell("$S exec shop_old true && $S exec shop_new true").succeeded());
    for (Process client : clients) {
      ExecIT.type(client, "late");
      client.getOutputStream().close();
      ExecIT.awaitOutput(client, "got-late");
      assertEquals(7, client.onExit().join().exitValue());
    }
    ExecIT.awaitOutput(start("$RUN new true; echo code-$?"), "code-0");
  }

  @Test
  void signalWithoutATerminalRemovesTheJob() throws IOException {
    Process client = start("exec $RUN --name signalled new cat");
    ExecIT.type(client, "?");
    ExecIT.awaitOutput(client, "?");
    client.toHandle().destroy();
    ExecIT.awaitOutput(client, "stopped and removed");
    assertEquals(130, client.onExit().join().exitValue());
    assertEquals(1, manager.swarm("service", "inspect", "shop_signalled").code());
  }

  @Test
  void commandsAfterADetachedUpReachTheNewVersion() {
    assertEquals("2", shell("V=2 $UP -d && $S compose exec --index 2 web sh -c 'echo $V'").line());
    shell("V=3 $UP -d && $S compose cp compose.yaml web:/copy").ok();
    assertEquals(
        "3\n3\n",
        shell("for i in 1 2; do $S exec shop_web.$i sh -c '[ -e /copy ] && echo $V'; done").ok());
    shell("export V=4; $UP -d && $RUN --remove-orphans tool true").ok();
    shell("$S exec -d front sh -c 'echo $V >/background; sleep 999'").ok();
    assertEquals(
        "4", shell("$S exec front sh -c 'until cat /background; do sleep 0.1; done'").line());
  }

  @Test
  void execReachesTheOldVersionWithAWarningAfterAFailedUpdate() {
    shell("echo 'services: {old: {command: nope}}' >broken.yaml").ok();
    assertEquals(
        1,
        shell("$UP -f compose.yaml -f broken.yaml --rollback-on-failure --timeout=20s old").code());
    expect(7, "may run in an old version", shell("$S compose exec old sh -c 'exit 7'"));
    shell("$UP --wait old").ok();
  }

  @Test
  void mountedDirectoryGetsTheFilesOrIsRefused() throws IOException {
    shell(
            "echo dump | $RUN -v ./backup:/backup old sh -c 'cat >/backup/dump; cp /backup/dump"
                + " /data'")
        .ok();
    assertEquals("dump\n", Files.readString(project.resolve("backup/dump")));
    assertEquals("dump", shell("$RUN -v old:/other:ro web cat /other/dump").line());
    expect(
        1, "volume shop_new, which is on node worker", shell("$RUN -v ./backup:/backup new true"));
    expect(1, "the job cannot run here", shell("$RUN -v ./backup:/data new true"));
  }

  @Test
  void detachedJobPublishesItsPort() {
    assertEquals(
        "shop_site",
        shell(
                "echo A=page >vars; $S compose run -d --pull=never --name site -p 8099:80"
                    + " --env-from-file vars --cap-drop net_raw -l a=b --use-aliases web sh -c"
                    + " 'echo $A >/index.html; exec httpd -f -h /'")
            .line());
    Poller.await(
        "the page is served", SwarmDriver.LIMIT, () -> worker.page(manager, 8099).contains("page"));
  }

  @Test
  void deployerAttachesInputButCannotMountItsOwnFiles() {
    String compose =
        "env -u SWARM_HOST $S --credential=" + ImageBuilder.deployer(manager, "shop") + " compose ";
    assertEquals(
        "row", shell("echo row | " + compose + "run --rm --pull=never --name mine new cat").line());
    assertEquals("12", shell(compose + "exec -u 12 new id -u").line());
    expect(1, "may not set volumes=", shell(compose + "run -v ./backup:/backup old true"));
  }

  @Test
  void nodeThatCannotAttachRunsOnlyJobsWithoutInput() throws IOException {
    worker.daemon().stop();
    worker.daemon().start("--engine", worker.engine().url(), "--no-exec");
    try {
      swarm.awaitReady(worker);
      expect(125, "The command was not run", shell("echo row | $RUN new touch /data/ran"));
      shell("$RUN new sh -c 'cat; [ ! -e /data/ran ]'").ok();
      Process idle = start("$RUN new sh -c 'echo begun; cat'; echo code-$?");
      ExecIT.awaitOutput(idle, "begun");
      ExecIT.type(idle, "late");
      ExecIT.awaitOutput(idle, "code-125");
    } finally {
      worker.daemon().stop();
      worker.daemon().start();
      Poller.await(
          "exec works again",
          SwarmDriver.LIMIT,
          () -> shell("$S exec -u 1 shop_new true").succeeded());
    }
  }
}
