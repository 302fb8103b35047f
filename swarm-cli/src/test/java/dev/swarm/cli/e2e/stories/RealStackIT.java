package dev.swarm.cli.e2e.stories;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.HttpLoadController;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Runs the example stack with the real Traefik, nginx and Postgres on three nodes. Under client
 * traffic it goes through routine operations and faults, none of which may restart Postgres or lose
 * a committed row.
 */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
final class RealStackIT {
  private static final Path EXAMPLES = Path.of("").toAbsolutePath().resolveSibling("docs/examples");
  private static final String POSTGRES = "postgres:15";
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration PARTITION = Duration.ofSeconds(6);

  private final TestEnvironment testEnvironment = TestEnvironment.open("real-stack");
  private final Host manager = testEnvironment.host("manager0");
  private final Host dbNode = testEnvironment.host("worker0");
  private final Host spare = testEnvironment.host("worker1");
  private final List<Host> nodes = List.of(manager, dbNode, spare);
  private final SwarmDriver swarm = SwarmDriver.of(manager);
  private final Path stackFile = manager.disk().resolve("web-stack.yml");
  private final Path siteFile = manager.disk().resolve("web-site.conf");

  @AfterEach
  void closeLab() {
    try (testEnvironment) {
      // Logs the final state, because only the log remains after a failed run.
      manager.daemon().docker("stack", "ps", "--no-trunc", "shop");
      manager.daemon().docker("service", "logs", "--tail=20", "shop_proxy");
    }
  }

  @Test
  void postgresSurvivesOperationsAndFaults() throws IOException {
    startSwarm();
    deployStack();
    String proxy = ExampleDatabase.container(spare, "shop_proxy");
    assertSocketIsReadOnly(proxy);
    ExampleDatabase database = new ExampleDatabase(manager, dbNode, POSTGRES);
    try (HttpLoadController httpLoadController =
        new HttpLoadController(testEnvironment.host("clients"))) {
      httpLoadController.pause(Duration.ofMillis(80));
      httpLoadController.to(nodes.stream().map(node -> node.address() + ":80").toList());
      awaitRecovery(httpLoadController, "v1");
      database.assertWritableAndNeverRestarted();

      redeployWithNewCredentials();
      assertEquals(Set.of("v1"), httpLoadController.servedMore().keySet());
      database.assertWritableAndNeverRestarted();

      editConfig();
      rollBackBrokenImage();
      assertEquals(Set.of("v1"), httpLoadController.servedMore().keySet());
      database.assertWritableAndNeverRestarted();

      rollingUpdate();
      httpLoadController.served(); // Fails if any request failed.
      assertEquals(Set.of("v2"), httpLoadController.servedMore().keySet());
      database.assertWritableAndNeverRestarted();

      partitionDatabaseNode();
      awaitRecovery(httpLoadController, "v2");
      database.assertWritableAndNeverRestarted();

      changeHeartbeatPeriod();
      assertEquals(Set.of("v2"), httpLoadController.servedMore().keySet());
      database.assertWritableAndNeverRestarted();

      restartDaemons();
      awaitRecovery(httpLoadController, "v2");
      database.assertWritableAndNeverRestarted();

      changeRoute();
      awaitRecovery(httpLoadController, "other");
      assertEquals(proxy, ExampleDatabase.container(spare, "shop_proxy"));

      starveDaemons();
      awaitRecovery(httpLoadController, "other");
      database.assertWritableAndNeverRestarted();
    }
    database.assertNoCommittedRowIsLost();
    Poller.await("the swarm is healthy", LIMIT, () -> !manager.swarm("health").ok().isEmpty());
    Poller.await("the metrics name the database", LIMIT, this::metricsShowTheDatabase);
  }

  private void startSwarm() {
    testEnvironment.journal().step("three nodes");
    nodes.parallelStream()
        .forEach(node -> {
          node.engine().start();
          startDaemon(node);
        });
    manager.swarm("init", "--advertise-addr", manager.address()).ok();
    String token = swarm.workerToken();
    for (Host worker : List.of(dbNode, spare)) {
      worker.swarm("join", "--token", token, swarm.endpoint()).ok();
    }
    nodes.forEach(swarm::awaitReady);
    testEnvironment.journal().step("images");
    RealImages.traefik("traefik:v3.7", List.of(spare));
    RealImages.nginx("nginx:stable", "v1", nodes);
    RealImages.nginx("nginx:next", "v2", nodes);
    RealImages.brokenNginx("nginx:broken", nodes);
    RealImages.postgres(POSTGRES, nodes);
  }

  private void startDaemon(Host node) {
    DaemonProcess daemonProcess = node.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1");
    if (node.equals(manager)) {
      daemonProcess.start(
          "--engine", node.engine().url(), "--metrics-addr=9323", "--metrics-service-names");
    } else {
      daemonProcess.start();
    }
  }

  private void deployStack() throws IOException {
    testEnvironment.journal().step("deploy");
    String label = "dev.swarm.socket: read-only\n";
    String onAWorker =
        "      placement: {constraints: [node.hostname == %s]}\n".formatted(spare.name());
    Files.writeString(
        stackFile,
        Files.readString(EXAMPLES.resolve(stackFile.getFileName()))
            .replace(label, label + onAWorker));
    Files.copy(EXAMPLES.resolve(siteFile.getFileName()), siteFile);
    manager.daemon().swarmWithInput("correct-horse", "secret", "create", "db_password", "-").ok();
    allowDatabaseOn(dbNode);
    deploy("first-token");
    awaitReplicas();
    // From now on only the wait for its volume's node keeps the database from moving.
    allowDatabaseOn(spare);
  }

  private void assertSocketIsReadOnly(String proxy) {
    testEnvironment.journal().step("the proxy's socket on a worker");
    String services = throughSocketOf(proxy, "GET", "/services");
    assertTrue(services.contains("POSTGRES_PASSWORD_FILE=(hidden)"), services);
    String container = throughSocketOf(proxy, "GET", "/containers/" + proxy + "/json");
    assertTrue(container.contains("shop_proxy") && !container.contains("PATH="), container);
    for (String path : List.of("/services/shop_db", "/containers/" + proxy + "?force=1")) {
      String refusal = throughSocketOf(proxy, "DELETE", path);
      assertTrue(refusal.contains("permission denied"), refusal);
    }
  }

  private String throughSocketOf(String container, String method, String path) {
    String command =
        ("run --rm --network=none --user=0 --volumes-from=%s nginx:stable curl -sS --unix-socket"
                + " /var/run/docker.sock -X %s http://docker%s")
            .formatted(container, method, path);
    return spare.docker(command.split(" ")).ok();
  }

  private void allowDatabaseOn(Host node) {
    manager.swarm("node", "update", "--label-add", "db=true", node.name()).ok();
  }

  /** Deploys as a CI job does, with a registry token that is different every time. */
  private void deploy(String registryToken) throws IOException {
    Path config = Files.createDirectories(manager.disk().resolve("docker-config"));
    String auth = Base64.getEncoder().encodeToString(("ci:" + registryToken).getBytes(UTF_8));
    Files.writeString(
        config.resolve("config.json"),
        "{\"auths\":{\"https://index.docker.io/v1/\":{\"auth\":\"" + auth + "\"}}}");
    CommandResult deployed =
        manager.run(
            "env",
            "DOCKER_CONFIG=" + config,
            "SWARM_HOST=" + manager.daemon().url(),
            DaemonProcess.program().toString(),
            "stack",
            "deploy",
            "--detach",
            "--with-registry-auth",
            "--resolve-image=never",
            "--compose-file=" + stackFile,
            "shop");
    testEnvironment.journal().ran(deployed);
    deployed.ok();
  }

  private void redeployWithNewCredentials() throws IOException {
    testEnvironment.journal().step("redeploy with new registry credentials");
    List<String> before = taskIds();
    deploy("second-token");
    Poller.assertStaysTrue(
        "no task is replaced", Duration.ofSeconds(2), () -> taskIds().equals(before));
  }

  private void editConfig() throws IOException {
    testEnvironment.journal().step("edit a config, preview and deploy");
    assertEquals(0, stack("plan", stackFile).code());
    String edited = Files.readString(siteFile).replace("listen 80;", "listen 80;\n    gzip on;");
    Files.writeString(siteFile, edited);
    CommandResult plan = stack("plan", stackFile, "--show-values");
    assertEquals(2, plan.code(), plan::toString);
    assertTrue(plan.out().contains("+ 3:     gzip on;"), plan::toString);
    assertTrue(plan.out().contains("Tasks: 0 to start, 3 to restart, 0 to stop."), plan::toString);

    List<String> before = taskIds();
    stack("deploy", stackFile).ok();
    assertEquals(2, taskIds().stream().filter(before::contains).count(), "proxy and db stay");
    assertEquals(edited, siteFileOnAWorker());
  }

  /** Only the web service fails, but the proxy's label and the config must be restored too. */
  private void rollBackBrokenImage() throws IOException {
    testEnvironment.journal().step("a broken image rolls back the whole stack");
    String site = Files.readString(siteFile);
    Files.writeString(siteFile, site + "# release 2\n");
    Path broken =
        Files.writeString(
            stackFile.resolveSibling("broken.yml"),
            "services: {web: {image: nginx:broken}, proxy: {deploy: {labels: {release: two}}}}");
    List<String> before = taskIds();
    CommandResult failed =
        stack(
            "deploy", stackFile, "-c", broken.toString(), "--rollback-on-failure", "--timeout=2m");
    assertEquals(1, failed.code(), failed::toString);
    assertTrue(failed.err().contains("open() \"/missing.conf\" failed"), failed::toString);
    assertTrue(
        failed.err().matches("(?s).*Stack shop was rolled back .* shop_web.*exit \\(1\\).*"),
        failed::toString);
    assertEquals(before, taskIds());
    Files.writeString(siteFile, site);
    stack("plan", stackFile).ok();
  }

  private CommandResult stack(String command, Path file, String... flags) {
    List<String> words =
        new ArrayList<>(List.of("stack", command, "--resolve-image=never", "-c", file.toString()));
    words.addAll(List.of(flags));
    words.add("shop");
    return manager.swarm(words.toArray(String[]::new));
  }

  private String siteFileOnAWorker() {
    String worker =
        docker("service", "ps", "-f", "desired-state=running", "--format", "{{.Node}}", "shop_web")
            .lines()
            .filter(node -> !node.equals(manager.name()))
            .findFirst()
            .orElseThrow();
    return manager
        .swarm("exec", "--node", worker, "shop_web", "cat", "/etc/nginx/conf.d/default.conf")
        .ok();
  }

  private void rollingUpdate() {
    testEnvironment.journal().step("rolling update");
    updateWeb("--image=nginx:next", "--update-parallelism=2");
    Poller.await(
        "the update is complete",
        LIMIT,
        () ->
            docker("service", "inspect", "--format", "{{.UpdateStatus.State}}", "shop_web")
                .equals("completed"));
  }

  private void partitionDatabaseNode() {
    testEnvironment.journal().step("partition of the database's node");
    dbNode.partition();
    Duration elapsed = swarm.awaitStatus(dbNode, "Down");
    elapsed =
        elapsed.plus(
            Poller.await(
                "health shows that the database waits for its node",
                LIMIT,
                () -> manager.swarm("health").out().contains("service shop_db: 1 task waits for")));
    if (elapsed.compareTo(PARTITION) < 0) {
      Poller.pause(PARTITION.minus(elapsed));
    }
    dbNode.heal();
  }

  private void changeHeartbeatPeriod() {
    testEnvironment.journal().step("heartbeat period to 20 s and back");
    List<String> before = taskIds();
    manager.swarm("update", "--dispatcher-heartbeat", "20s").ok();
    assertNodesStayReady(Duration.ofSeconds(3));
    manager.swarm("update", "--dispatcher-heartbeat", "5s").ok();
    // Longer than the timeout of the new period, while the nodes may still use the old one.
    assertNodesStayReady(Duration.ofSeconds(10));
    assertEquals(before, taskIds());
  }

  private void assertNodesStayReady(Duration time) {
    Poller.assertStaysTrue(
        "all nodes are Ready",
        time,
        () -> docker("node", "ls", "--format", "{{.Status}}").equals("Ready\nReady\nReady"));
  }

  private void restartDaemons() {
    testEnvironment
        .journal()
        .step(
            "graceful restart of the manager and the proxy's node; crash of the database node's"
                + " daemon");
    manager.daemon().stop();
    startDaemon(manager);
    nodes.forEach(swarm::awaitReady);
    spare.daemon().stop();
    startDaemon(spare);
    dbNode.daemon().kill();
    startDaemon(dbNode);
  }

  /**
   * Suspends only this test's daemons, so that other tests on the machine keep their CPU. Each
   * daemon in turn is suspended for longer than the heartbeat timeout while the others run.
   */
  private void starveDaemons() {
    testEnvironment.journal().step("CPU starvation during an update");
    updateWeb("--force");
    for (Host slowest : List.of(dbNode, manager, spare, dbNode)) {
      nodes.forEach(node -> node.daemon().freeze());
      Poller.pause(Duration.ofSeconds(1));
      nodes.stream().filter(node -> !node.equals(slowest)).forEach(node -> node.daemon().thaw());
      Poller.pause(Duration.ofMillis(3500));
      slowest.daemon().thaw();
      Poller.pause(Duration.ofMillis(300));
    }
  }

  /** Traefik can see this change only if its socket mount still serves the swarm API. */
  private void changeRoute() {
    testEnvironment.journal().step("a new route");
    updateWeb(
        "--label-add=traefik.http.middlewares.other.replacepath.path=/other.html",
        "--label-add=traefik.http.routers.web.middlewares=other");
  }

  private void updateWeb(String... flags) {
    List<String> words =
        new ArrayList<>(List.of("service", "update", "--detach", "--no-resolve-image"));
    words.addAll(List.of(flags));
    words.add("shop_web");
    manager.swarm(words.toArray(String[]::new)).ok();
  }

  private void awaitReplicas() {
    Poller.await(
        "all services have their replicas",
        LIMIT,
        () -> {
          assertEquals(
              List.of("shop_db 1/1", "shop_proxy 1/1", "shop_web 3/3"),
              docker("stack", "services", "--format", "{{.Name}} {{.Replicas}}", "shop")
                  .lines()
                  .sorted()
                  .toList());
          return true;
        });
  }

  private void awaitRecovery(HttpLoadController httpLoadController, String page) {
    nodes.forEach(swarm::awaitReady);
    awaitReplicas();
    Poller.await(
        "all requests return " + page,
        LIMIT,
        () -> {
          httpLoadController.ignoreFailuresSoFar();
          Poller.assertStaysTrue(
              "no request fails",
              Duration.ofSeconds(1),
              () -> httpLoadController.servedMore().keySet().equals(Set.of(page)));
          return true;
        });
  }

  private List<String> taskIds() {
    return docker("stack", "ps", "-q", "-f", "desired-state=running", "shop")
        .lines()
        .sorted()
        .toList();
  }

  private boolean metricsShowTheDatabase() {
    String scraped = manager.run("curl", "-fsS", "--noproxy", "*", "127.0.0.1:9323/metrics").ok();
    return scraped.contains("swarm_service_tasks_running{service=\"shop_db\"} 1");
  }

  /** The docker client starts much faster than the swarm client, which matters when polling. */
  private String docker(String... arguments) {
    return manager.daemon().docker(arguments).line();
  }
}
