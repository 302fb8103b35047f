package dev.swarm.cli.client.command.compose;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeProject;
import dev.swarm.compose.ServiceDependencies;
import dev.swarm.compose.ServiceDependencies.Condition;
import dev.swarm.compose.ServiceDependencies.Stage;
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
          web: {depends_on: [api, db]}
          api: {depends_on: {db: {condition: service_healthy}, gone: {required: false}}}
          cron: {depends_on: {db: }}
          db: {image: db}
        """;
    assertEquals(
        List.of(
            new Stage(Map.of(), List.of("db")),
            new Stage(Map.of("db", Condition.SERVICE_HEALTHY), List.of("api", "cron")),
            new Stage(
                Map.of("api", Condition.SERVICE_STARTED, "db", Condition.SERVICE_STARTED),
                List.of("web"))),
        ServiceDependencies.stages(project(file)));
  }

  @Test
  void cycleIsAnErrorWithFileAndLine() throws IOException {
    ComposeProject project =
        project(
            """
            services:
              web: {depends_on: [a]}
              a: {depends_on: [b]}
              b:
                depends_on:
                  a: {condition: service_healthy}
            """);
    assertEquals(
        "stdin:6:7: services.b.depends_on.a: dependency cycle: a -> b -> a; remove one of these"
            + " dependencies",
        assertThrows(ComposeError.class, () -> ServiceDependencies.stages(project)).getMessage());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[a] | dependency cycle: a -> a",
        "[c] | undefined service \"c\"",
        "b | must be a list or a mapping",
        "[[b]] | must be a service name",
        "{b: {condition: up}} | must be service_started, service_healthy or",
        "{b: {conditon: service_healthy}} | did you mean \"condition\"",
        "{b: {condition: service_completed_successfully}} | \"b\" never completes"
      })
  void invalidDependencyIsRejectedOnlyWhenOrdering(String dependsOn, String error)
      throws IOException {
    ComposeProject project =
        project("services: {a: {depends_on: " + dependsOn + "}, b: {image: b}}");
    String message =
        assertThrows(ComposeError.class, () -> ServiceDependencies.stages(project)).getMessage();
    assertTrue(
        message != null && message.startsWith("stdin:1:") && message.contains(error), message);
  }
}
