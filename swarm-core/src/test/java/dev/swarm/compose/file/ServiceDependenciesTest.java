package dev.swarm.compose.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.core.operation.deploy.DeployOrder;
import dev.swarm.core.operation.deploy.DeployOrder.Stage;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.Dependency;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.StackSpec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceDependenciesTest {
  private static ComposeProject project(String file) throws IOException {
    return ComposeProject.load(
        List.of("-"), new ByteArrayInputStream(file.getBytes(UTF_8)), Map.of(), true);
  }

  @Test
  void servicesFollowTheirLongestChainAndTheStrongestConditionCounts() throws IOException {
    String file =
        """
        services:
          web: {image: x, depends_on: [api, db]}
          api: {image: x, depends_on: {db: {condition: service_healthy}, gone: {required: false}}}
          cron: {image: x, depends_on: {db: }}
          db: {image: db}
        """;
    StackSpec spec = ComposeFile.of(project(file)).toSpec("app", true);
    List<Stage> stages = DeployOrder.stages(new StackNamespace("app"), spec.getServicesList());

    assertEquals(
        List.of(List.of("app_db"), List.of("app_api", "app_cron"), List.of("app_web")),
        stages.stream()
            .map(stage ->
                stage.services().stream()
                    .map(each -> each.getSpec().getAnnotations().getName())
                    .toList())
            .toList());
    assertEquals(
        List.of(
            Map.of(),
            Map.of("app_db", Goal.CONVERGED),
            Map.of("app_api", Goal.STARTED, "app_db", Goal.STARTED)),
        stages.stream()
            .map(stage ->
                stage.after().stream().collect(toMap(Dependency::getService, Dependency::getGoal)))
            .toList());
  }

  @Test
  void longChainDoesNotOverflowTheStack() throws IOException {
    StringBuilder file = new StringBuilder("services:\n");
    for (int i = 0; i < 20_000; i++) {
      file.append("  s%05d: {image: x, depends_on: [s%05d]}\n".formatted(i, i + 1));
    }

    StackSpec spec = ComposeFile.of(project(file + "  s20000: {image: x}")).toSpec("app", true);

    assertEquals(
        20_001, DeployOrder.stages(new StackNamespace("app"), spec.getServicesList()).size());
  }

  @Test
  void cycleIsAnErrorWithFileAndLine() throws IOException {
    ComposeProject project =
        project(
            """
            services:
              web: {image: x, depends_on: [a]}
              a: {image: x, depends_on: [b]}
              b:
                depends_on:
                  a: {condition: service_healthy}
                image: x
            """);
    assertEquals(
        "stdin:6:7: services.b.depends_on.a: dependency cycle: a -> b -> a; remove one of these"
            + " dependencies",
        assertThrows(ComposeError.class, () -> ComposeFile.of(project).toSpec("app", true))
            .getMessage());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[a] | dependency cycle: a -> a",
        "[c] | undefined service \"c\"; declare it under \"services:\"",
        "b | must be a list or a mapping",
        "[[b]] | must be a service name",
        "{b: {condition: up}} | must be service_started, service_healthy or",
        "{b: {conditon: service_healthy}} | did you mean \"condition\"",
        "{b: {condition: service_completed_successfully}} | \"b\" never completes"
      })
  void invalidDependencyIsRejectedOnlyWhenOrdering(String dependsOn, String error)
      throws IOException {
    ComposeProject project =
        project("services: {a: {image: x, depends_on: " + dependsOn + "}, b: {image: b}}");
    assertEquals(0, ComposeFile.of(project).toSpec("app", false).getServices(0).getAfterCount());
    String message =
        assertThrows(ComposeError.class, () -> ComposeFile.of(project).toSpec("app", true))
            .getMessage();
    assertTrue(
        message != null && message.startsWith("stdin:1:") && message.contains(error), message);
  }
}
