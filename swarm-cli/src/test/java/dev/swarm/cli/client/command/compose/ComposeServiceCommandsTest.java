package dev.swarm.cli.client.command.compose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.stack.StackTestCluster;
import dev.swarm.cli.daemon.InProcessNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ComposeServiceCommandsTest {
  private static final String PROJECT =
      """
      services:
        api: {image: a, depends_on: [db], deploy: &quick {update_config: {monitor: 10ms}}}
        db: {image: a, deploy: *quick}
        web: {image: a, depends_on: [api], deploy: *quick}
      """;

  @TempDir Path folder;

  private String compose(StackTestCluster cluster, String verb) {
    Outcome outcome =
        cluster.run("", "compose", verb, "-p", "app", "--project-directory=" + folder);
    assertEquals(0, outcome.code(), outcome.err());
    return outcome.out();
  }

  @ParameterizedTest
  @ValueSource(strings = {"replicas: 2", "mode: global"})
  void startReplacesOnlyTheExitedTask(String mode) throws IOException {
    try (StackTestCluster cluster = new StackTestCluster(folder)) {
      cluster.deploy(
          "app",
          "services: {web: {image: a, deploy: {%s, restart_policy: {condition: none}, update_config: {monitor: 10ms}}}}"
              .formatted(mode),
          "--resolve-image=never");
      Outcome idle = run(cluster, "", "start");
      assertEquals(0, idle.code());
      assertEquals("", idle.out());
      assertTrue(idle.err().contains("Nothing to do"), idle.err());
      cluster.exits.release();
      InProcessNodes.await(
          "one task has exited", () -> compose(cluster, "ps").lines().count() == 2);
      Set<String> kept = cluster.runningTasks("app");

      assertEquals("web: starting\n", compose(cluster, "start"));
      assertEquals(2, cluster.runningTasks("app").size());
      assertTrue(cluster.runningTasks("app").containsAll(kept));
    }
  }

  @Test
  void stopAndRestartOfOnlyJobsHaveNothingToDo() throws IOException {
    try (StackTestCluster cluster = new StackTestCluster(folder)) {
      cluster.deploy(
          "app",
          "services: {once: {image: job, deploy: {mode: replicated-job}}}",
          "--resolve-image=never");

      for (String verb : List.of("stop", "restart")) {
        Outcome outcome = run(cluster, "", verb);

        assertEquals(0, outcome.code(), outcome.err());
        assertTrue(outcome.err().contains("Nothing to do"), outcome.err());
      }
    }
  }

  private Outcome run(StackTestCluster cluster, String input, String words) {
    return cluster.run(
        input, ("compose -p app --project-directory=" + folder + " " + words).split(" "));
  }

  private String ok(StackTestCluster cluster, String words) {
    Outcome outcome = run(cluster, "", words);
    assertEquals(0, outcome.code(), outcome.err());
    return outcome.out();
  }

  @Test
  void createdServicesStartInOrderAndOnlyStoppedServicesAreRemoved() throws IOException {
    Files.writeString(
        folder.resolve("compose.yaml"),
        """
        services:
          migrate: {image: job}
          api:
            image: a
            depends_on: {migrate: {condition: service_completed_successfully}}
            deploy: &quick {update_config: {monitor: 10ms}}
          web: {image: a, links: [api], deploy: *quick}
        """);
    try (StackTestCluster cluster = new StackTestCluster(folder)) {
      ok(cluster, "create --pull=never -y --quiet-pull");
      assertEquals(0, cluster.get("tasks").size());
      ok(cluster, "start");
      assertEquals(
          List.of(
              "app_migrate started", "app_migrate completed", "app_api started", "app_web started"),
          cluster.events);
      assertEquals("", ok(cluster, "create --pull=never"));
      assertEquals("api\nweb\n", ok(cluster, "ps --services --filter status=running"));
      assertEquals("app\n", ok(cluster, "ls -q"));

      assertEquals("api: restarting\nweb: restarting\n", ok(cluster, "restart api"));
      assertEquals("api: restarting\n", ok(cluster, "restart --no-deps api"));

      assertEquals("web: killed\n", ok(cluster, "kill web"));
      assertEquals("Remove migrate, web? [y/N] ", run(cluster, "n\n", "rm").out());
      assertEquals(1, run(cluster, "", "down api typo").code());
      assertEquals(3, cluster.get("services").size());
      ok(cluster, "rm -f");
      ok(cluster, "down web");
      assertEquals("api\n", ok(cluster, "ps -a --services"));

      assertTrue(run(cluster, "", "--dry-run down").err().contains("up --dry-run"));
      assertTrue(run(cluster, "", "run -p 80 web").err().contains("use --publish"));
      assertTrue(run(cluster, "", "top").err().contains("exec SERVICE ps"));
      assertTrue(ok(cluster, "--ansi never version --short").matches("\\d+\\.\\d+\\.\\d+\n"));
      assertEquals(1, cluster.get("services").size());
    }
  }

  @Test
  void slowDependencyOfOneServiceDoesNotDelayTheStartOfAnother() throws IOException {
    Files.writeString(
        folder.resolve("compose.yaml"),
        """
        x-quick: &quick {image: a, deploy: {update_config: {monitor: 10ms}}}
        services:
          api: {<<: *quick, depends_on: {cache: {condition: service_healthy}}}
          cache: {image: a, deploy: {update_config: {monitor: 3s}}}
          db: *quick
          web: {<<: *quick, depends_on: {db: {condition: service_healthy}}}
        """);
    try (StackTestCluster cluster = new StackTestCluster(folder)) {
      ok(cluster, "create --pull=never -y --quiet-pull");

      String started = ok(cluster, "start");

      assertTrue(started.endsWith("web: starting\napi: starting\n"), started);
    }
  }

  @Test
  void numberAfterRunsShortFlagNamesTheProjectWithAWarning() {
    Command run = ComposeRunCommand.command();
    List<String> warnings = new ArrayList<>();
    assertEquals(
        List.of("--project-name=80", "--publish=81:80", "--", "web"),
        ComposeCompatibility.translate(
            run, run.flags(), List.of("-p", "80", "-p", "81:80", "web"), warnings::add));
    assertEquals(1, warnings.size());
  }

  @Test
  void dependenciesStopLastAndStartFirstIfTheFileExists() throws IOException {
    try (StackTestCluster cluster = new StackTestCluster(folder)) {
      cluster.deploy("app", PROJECT, "--resolve-image=never");
      Path file = Files.writeString(folder.resolve("compose.yaml"), PROJECT);
      assertEquals("web: stopped\napi: stopped\ndb: stopped\n", compose(cluster, "stop"));
      for (String verb : List.of("start", "restart")) {
        cluster.events.clear();
        var _ = compose(cluster, verb);
        assertEquals(
            List.of("app_db started", "app_api started", "app_web started"), cluster.events);
      }
      Files.delete(file);
      assertEquals("api: stopped\ndb: stopped\nweb: stopped\n", compose(cluster, "stop"));

      assertEquals(
          1,
          cluster
              .run("", "compose", "down", "-v", "-p", "app", "--project-directory=" + folder)
              .code());
      assertEquals(3, cluster.get("services").size());
      var _ = compose(cluster, "down");
      assertEquals(0, cluster.get("services").size());
    }
  }

  @Test
  void psShowsTheServicesPortsAndAHealthColumn() throws IOException {
    try (StackTestCluster cluster = new StackTestCluster(folder)) {
      cluster.deploy(
          "app",
          "services: {web: {image: a, ports: ['8080:80'], deploy: {update_config: {monitor:"
              + " 10ms}}}}",
          "--resolve-image=never");

      assertLinesMatch(
          List.of("ID .* PORTS +HEALTH", ".* \\*:8080->80/tcp *"),
          compose(cluster, "ps").lines().toList());
    }
  }
}
