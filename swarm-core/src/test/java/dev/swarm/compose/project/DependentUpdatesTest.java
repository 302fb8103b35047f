package dev.swarm.compose.project;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.testing.FakeProjectCluster;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DependentUpdatesTest {
  @TempDir Path folder;

  private final FakeProjectCluster cluster = new FakeProjectCluster();

  private ProjectDeploy up(String file) throws IOException {
    return cluster.up(
        ComposeFixture.write(folder, "== compose.yaml\n" + file), ProjectOptions.DEFAULTS);
  }

  @Test
  void newTasksOfADependencyRestartOnlyItsDirectDependentsThatAskForIt() throws IOException {
    String file =
        """
        services:
          db: {image: db, command: %s}
          api: {image: a, depends_on: {db: {condition: service_healthy, restart: true}}}
          web: {image: w, links: [api]}
          plain: {image: p, depends_on: [db]}
          sidecar: {image: s, network_mode: "service:db"}
        """;
    up(file.formatted("one"));
    up(file.formatted("one"));
    assertEquals(List.of(0L, 0L, 0L, 0L, 0L), restarts());

    up(file.formatted("two"));
    assertEquals(List.of(0L, 1L, 0L, 0L, 0L), restarts());
  }

  private List<Long> restarts() {
    return cluster.deployed.stream().map(spec -> spec.getTask().getForceUpdate()).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          healthcheck: {test: x}                              | STARTED | STARTED
          deploy: {update_config: {order: start-first}}       | STARTED | CONVERGED
          deploy: {update_config: {failure_action: rollback}} | STARTED | CONVERGED
          pre_start: [{command: migrate}]                     | HEALTHY | HEALTHY
          post_start: [{command: warm}]                       | HEALTHY | HEALTHY
          """)
  void plainDependencyWaitsForHealthOnlyIfAnOldVersionRemainsOrAStepRuns(
      String keys, Goal whenUnchanged, Goal inUpdate) throws IOException {
    String file = "services: {web: {image: w, depends_on: [api]}, api: {image: a, user: %s, %s}}";

    assertEquals(whenUnchanged, goalOf(up(file.formatted("one", keys))));
    assertEquals(whenUnchanged, goalOf(up(file.formatted("one", keys))));
    assertEquals(inUpdate, goalOf(up(file.formatted("two", keys))));
  }

  private static Goal goalOf(ProjectDeploy deploy) {
    return deploy.request().getSpec().getServices(0).getAfter(0).getGoal();
  }
}
