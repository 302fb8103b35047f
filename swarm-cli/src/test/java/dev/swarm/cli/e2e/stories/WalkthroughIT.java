package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BusyboxImage;
import dev.swarm.cli.e2e.lab.CliTable;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.TestSuite;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the main user workflow on three hosts, from {@code swarm init} through failover to a
 * manager restart. Checks that the CLI output matches what Docker users expect.
 */
@NeedsHosts
@ParameterizedClass
@MethodSource("engineKinds")
final class WalkthroughIT {
  private static final List<String> NODE_HEADS =
      List.of(
          "ID", "HOSTNAME", "STATUS", "AVAILABILITY", "MANAGER STATUS", "ENGINE VERSION", "STATE");
  private static final List<String> TASK_HEADS =
      List.of("ID", "NAME", "IMAGE", "NODE", "DESIRED STATE", "CURRENT STATE", "ERROR", "PORTS");

  private final EngineKind engines;
  private final TestEnvironment testEnvironment;
  private final Host manager;
  private final Host worker0;
  private final Host worker1;
  private final SwarmDriver swarm;

  WalkthroughIT(EngineKind engines) {
    this.engines = engines;
    testEnvironment = TestEnvironment.open("walkthrough-" + engines);
    manager = testEnvironment.host("manager0");
    worker0 = testEnvironment.host("worker0");
    worker1 = testEnvironment.host("worker1");
    swarm = SwarmDriver.of(manager);
  }

  static List<EngineKind> engineKinds() {
    return TestSuite.FULL ? List.of(EngineKind.NEWER, EngineKind.STOCK) : List.of(EngineKind.NEWER);
  }

  @AfterEach
  void takeDown() {
    testEnvironment.close();
  }

  @Test
  void serviceSurvivesWorkerPowerLossAndManagerRestart() {
    for (Host host : List.of(manager, worker0, worker1)) {
      host.engine().of(engines).start();
      host.daemon().start();
    }
    initialize();
    wrongJoins();
    join();
    listNodes();
    drainTheManager();
    createTheWebserver();
    Host busy = listTheService();
    Host other = busy == worker0 ? worker1 : worker0;
    passThrough(busy);
    losePower(busy, other);
    comeBack(busy, other);
    killTheManager();
    pause();
    removeAndLeave();
  }

  private void initialize() {
    testEnvironment.journal().step("1. init");
    manager.swarm("node", "ls").assertRejected("This node is not a swarm manager.");
    String text = manager.swarm("init", "--advertise-addr", manager.address()).ok();
    Matcher matcher =
        Pattern.compile(
                """
                Swarm initialized: current node \\((\\w{25})\\) is now a manager\\.

                To add a worker to this swarm, run the following command:

                    swarm join --token (SWMTKN-1-\\w{50}-\\w{25}) 10\\.89\\.0\\.1:2377

                To add a manager to this swarm, run 'swarm join-token manager' and follow the instructions\\.
                """)
            .matcher(text.strip() + "\n");
    assertTrue(matcher.matches(), text);
    assertEquals(matcher.group(2), swarm.workerToken());
    String managers = manager.swarm("join-token", "manager").ok();
    assertTrue(managers.contains("To add a manager to this swarm, run"), managers);
    assertFalse(managers.contains(matcher.group(2)), managers);
    manager
        .swarm("init", "--advertise-addr", manager.address())
        .assertRejected("already part of a swarm");
  }

  private void wrongJoins() {
    testEnvironment.journal().step("2. joins that are refused");
    String token = swarm.workerToken();
    refusedJoin(altered(token, token.length() - 3), swarm.endpoint(), "valid join token");
    refusedJoin(altered(token, 20), swarm.endpoint(), "fingerprint");
    // This takes 20 s and does not depend on the engine, so it runs with only one.
    if (engines == EngineKind.STOCK) {
      // The manager may still appear, so the join is retried until 'leave' cancels it.
      worker0
          .swarm("join", "--token", token, "10.89.0.200:2377")
          .assertRejected("this node has not joined the swarm yet");
      worker0.swarm("leave").ok();
    }
    refusedJoin("nonsense", swarm.endpoint(), "token");
    assertEquals(1, manager.swarm("node", "ls").table().rows().size());
  }

  private void refusedJoin(String token, String address, String why) {
    worker0.swarm("join", "--token", token, address).assertRejected(why);
    worker0.swarm("leave").assertRejected("not part of a swarm");
  }

  private static String altered(String token, int index) {
    char other = token.charAt(index) == '1' ? '2' : '1';
    return token.substring(0, index) + other + token.substring(index + 1);
  }

  private void join() {
    testEnvironment.journal().step("2. join");
    for (Host worker : List.of(worker0, worker1)) {
      CommandResult joined = worker.swarm("join", "--token", swarm.workerToken(), swarm.endpoint());
      assertEquals("This node joined a swarm as a worker.", joined.line());
    }
    worker1
        .swarm("join", "--token", swarm.workerToken(), swarm.endpoint())
        .assertRejected("already part of a swarm");
    worker1.swarm("node", "ls").assertRejected("not a swarm manager");
  }

  private void listNodes() {
    testEnvironment.journal().step("3. node ls");
    swarm.awaitReady(worker0);
    swarm.awaitReady(worker1);
    CommandResult commandResult = manager.swarm("node", "ls");
    CliTable nodes = commandResult.table();
    assertEquals(NODE_HEADS, nodes.heads());
    assertEquals(List.of("manager0", "worker0", "worker1"), nodes.column("HOSTNAME"));
    assertEquals(List.of("Ready", "Ready", "Ready"), nodes.column("STATUS"));
    assertEquals(List.of("Active", "Active", "Active"), nodes.column("AVAILABILITY"));
    assertEquals(List.of("Leader", "", ""), nodes.column("MANAGER STATUS"));
    List<String> ids = nodes.column("ID");
    assertTrue(ids.getFirst().matches("\\w{25} \\*"), commandResult::toString);
    assertTrue(ids.get(1).matches("\\w{25}"), commandResult::toString);
    assertFalse(nodes.column("ENGINE VERSION").contains(""), commandResult::toString);
  }

  private void drainTheManager() {
    testEnvironment.journal().step("4. drain the manager");
    swarm.createIdle("early", 3);
    Poller.await("a task on each node", LIMIT, () -> swarm.count("early", manager) == 1);
    swarm.availability(manager, "drain");
    assertEquals(
        "Drain", manager.swarm("node", "ls").table().cell("HOSTNAME", "manager0", "AVAILABILITY"));
    Poller.await(
        "the manager is empty and all tasks run",
        LIMIT,
        () -> swarm.count("early", manager) == 0 && swarm.placement("early").size() == 3);
    SwarmDriver.awaitContainers(Map.of(manager, 0));
    assertEquals("early", manager.swarm("service", "rm", "early").line());
    SwarmDriver.awaitContainers(Map.of(worker0, 0, worker1, 0));
  }

  private void createTheWebserver() {
    testEnvironment.journal().step("5. service create");
    CommandResult created =
        manager.swarm(
            "service",
            "create",
            "--name",
            "webserver",
            "--replicas",
            "1",
            "--publish",
            "80:80",
            "--stop-grace-period",
            "1s",
            "busybox",
            "httpd",
            "-f",
            "-p",
            "80",
            "-h",
            "/www");
    List<String> lines = created.ok().lines().toList();
    assertTrue(lines.getFirst().matches("\\w{25}"), created::toString);
    assertTrue(created.out().contains("overall progress: 1 out of 1 tasks"), created::toString);
    assertTrue(created.out().contains("converged"), created::toString);
    manager
        .swarm("service", "create", "--name", "webserver", "busybox")
        .assertRejected("name conflicts with an existing object");
    manager.swarm("service", "create", "--name", "bad name", "busybox").assertRejected("name");
    manager.swarm("service", "create", "--replicas", "-1", "busybox").assertUsageError("-1");
  }

  private Host listTheService() {
    testEnvironment.journal().step("6. service ls and ps");
    CliTable services = manager.swarm("service", "ls").table();
    assertEquals(
        List.of("ID", "NAME", "MODE", "REPLICAS", "IMAGE", "PORTS", "STATE"), services.heads());
    Map<String, String> service = services.row("NAME", "webserver");
    assertEquals("replicated", service.get("MODE"));
    assertEquals("1/1", service.get("REPLICAS"));
    assertEquals("busybox:latest", service.get("IMAGE"));
    assertEquals("*:80->80/tcp", service.get("PORTS"));
    CommandResult commandResult = manager.swarm("service", "ps", "webserver");
    CliTable tasks = commandResult.table();
    assertEquals(TASK_HEADS, tasks.heads());
    assertEquals(List.of("webserver.1"), tasks.column("NAME"));
    Map<String, String> task = tasks.rows().getFirst();
    assertTrue(String.valueOf(task.get("ID")).matches("\\w{12}"), commandResult::toString);
    assertEquals("busybox:latest", task.get("IMAGE"));
    assertEquals("Running", task.get("DESIRED STATE"));
    assertTrue(
        String.valueOf(task.get("CURRENT STATE")).matches("Running .* ago"),
        commandResult::toString);
    String node = String.valueOf(task.get("NODE"));
    assertNotEquals("manager0", node);
    Host busy = node.equals("worker0") ? worker0 : worker1;
    awaitPage(manager, busy);
    return busy;
  }

  private static void awaitPage(Host reader, Host server) {
    Poller.await(
        "a page of " + server, LIMIT, () -> reader.page(server, 80).equals(BusyboxImage.PAGE));
  }

  private void passThrough(Host busy) {
    testEnvironment.journal().step("6. what the engine answers itself");
    assertEquals("hi", busy.daemon().docker("run", "--rm", "busybox", "echo", "hi").line());
    String container = busy.daemon().docker("ps", "-q", "--no-trunc").line();
    assertEquals("there", busy.daemon().docker("exec", container, "echo", "there").line());
    assertEquals(
        busy.engine().docker("version", "--format", "{{.Server.APIVersion}}").line(),
        busy.daemon().docker("version", "--format", "{{.Server.APIVersion}}").line());
  }

  private void losePower(Host busy, Host other) {
    testEnvironment.journal().step("7. " + busy + " loses power");
    busy.powerOff();
    swarm.awaitStatus(busy, "Down");
    List<String> moved = List.of("webserver.1 " + other);
    Poller.await("a replacement runs", LIMIT, () -> swarm.placement("webserver").equals(moved));
    CommandResult commandResult = manager.swarm("service", "ps", "webserver");
    CliTable tasks = commandResult.table();
    assertEquals(List.of("webserver.1", "\\_ webserver.1"), tasks.column("NAME"));
    assertEquals(List.of(other.name(), busy.name()), tasks.column("NODE"));
    assertEquals(List.of("Running", "Shutdown"), tasks.column("DESIRED STATE"));
    assertTrue(
        tasks.column("CURRENT STATE").getLast().startsWith("Running "), commandResult::toString);
    assertEquals("1/1", swarm.replicas("webserver"));
    awaitPage(manager, other);
  }

  private void comeBack(Host busy, Host other) {
    testEnvironment.journal().step("8. " + busy + " comes back");
    busy.powerOn();
    busy.engine().start();
    busy.daemon().start();
    swarm.awaitReady(busy);
    CommandResult updated = manager.swarm("service", "update", "--replicas", "2", "webserver");
    assertTrue(updated.ok().contains("overall progress: 2 out of 2 tasks"), updated::toString);
    assertEquals(
        List.of("webserver.1 " + other, "webserver.2 " + busy), swarm.placement("webserver"));
    awaitPage(manager, busy);
    SwarmDriver.awaitContainers(Map.of(manager, 0, worker0, 1, worker1, 1));
    Poller.await(
        "the lost task is reported as ended", LIMIT, () -> !lostTask(busy).startsWith("Running "));
    CommandResult scaled = manager.swarm("service", "scale", "webserver=1");
    assertTrue(scaled.ok().contains("webserver scaled to 1"), scaled::toString);
    SwarmDriver.awaitContainers(Map.of(other, 1, busy, 0));
    swarm.scale("webserver", 2);
  }

  private String lostTask(Host busy) {
    CliTable tasks = manager.swarm("service", "ps", "webserver").table();
    return tasks.rows().stream()
        .filter(row -> "\\_ webserver.1".equals(row.get("NAME")))
        .filter(row -> busy.name().equals(row.get("NODE")))
        .map(row -> row.getOrDefault("CURRENT STATE", ""))
        .findFirst()
        .orElse("");
  }

  private void killTheManager() {
    testEnvironment.journal().step("10. kill -9 of the manager's daemon");
    swarm.availability(manager, "active");
    swarm.scale("webserver", 3);
    SwarmDriver.awaitContainers(Map.of(manager, 1, worker0, 1, worker1, 1));
    List<List<String>> containers = containers();
    String nodes = manager.swarm("node", "ls", "-q").ok();
    String services = manager.swarm("service", "inspect", "webserver").ok();
    String tasks = manager.swarm("service", "ps", "-q", "webserver").ok();
    String token = swarm.workerToken();
    manager.daemon().kill();
    CommandResult silent = manager.swarm("node", "ls");
    assertEquals(1, silent.code(), silent::toString);
    manager.daemon().start();
    Poller.await("the CLI answers", LIMIT, () -> manager.swarm("node", "ls").succeeded());
    for (Host node : List.of(manager, worker0, worker1)) {
      swarm.awaitReady(node);
    }
    swarm.awaitReplicas("webserver", 3);
    // Longer than a worker's reconnect backoff plus one heartbeat period.
    Poller.assertStaysTrue(
        "no container is restarted",
        Duration.ofSeconds(12),
        () -> {
          assertEquals(containers, containers());
          return true;
        });
    assertEquals(nodes, manager.swarm("node", "ls", "-q").ok());
    assertEquals(services, manager.swarm("service", "inspect", "webserver").ok());
    assertEquals(tasks, manager.swarm("service", "ps", "-q", "webserver").ok());
    assertEquals(token, swarm.workerToken());
  }

  private List<List<String>> containers() {
    return List.of(manager.engine().tasks(), worker0.engine().tasks(), worker1.engine().tasks());
  }

  private void pause() {
    testEnvironment.journal().step("9. pause");
    swarm.scale("webserver", 1);
    swarm.availability(manager, "pause");
    swarm.availability(worker0, "pause");
    swarm.createIdle("late", 4);
    assertEquals(4, swarm.count("late", worker1));
    assertEquals(1, swarm.placement("webserver").size());
    swarm.availability(manager, "active");
    swarm.availability(worker0, "active");
  }

  private void removeAndLeave() {
    testEnvironment.journal().step("9. service rm, node rm, leave");
    assertEquals("webserver\nlate\n", manager.swarm("service", "rm", "webserver", "late").ok());
    assertEquals("", manager.swarm("service", "ls", "-q").line());
    SwarmDriver.awaitContainers(Map.of(manager, 0, worker0, 0, worker1, 0));
    manager.swarm("service", "rm", "webserver").assertRejected("webserver");
    manager.swarm("node", "rm", "worker0").assertRejected("is not down and can't be removed");
    manager.swarm("node", "rm", "nobody").assertRejected("nobody");
    assertEquals("Node left the swarm.", worker0.swarm("leave").line());
    swarm.awaitStatus(worker0, "Down");
    assertEquals("worker0", manager.swarm("node", "rm", "worker0").line());
    assertEquals("worker1", manager.swarm("node", "rm", "--force", "worker1").line());
    assertEquals(List.of("manager0"), manager.swarm("node", "ls").table().column("HOSTNAME"));
    manager.swarm("leave").assertRejected("--force");
    assertEquals("Node left the swarm.", manager.swarm("leave", "--force").line());
    manager.swarm("node", "ls").assertRejected("not a swarm manager");
  }
}
