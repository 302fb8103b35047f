package dev.swarm.compose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.project.ProjectStops;
import dev.swarm.core.model.spec.ProjectDefault;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.SlowStart;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ordinary files that Docker Compose accepts, and extreme ones that must end in a result or an
 * error.
 */
class ProjectInputsTest {
  @TempDir Path folder;

  private ProjectReader reader(String files) throws IOException {
    return ComposeFile.project(ComposeFixture.write(folder, "== compose.yaml\n" + files))
        .variables(Map.of());
  }

  private StackSpec spec(String files) throws IOException {
    return reader(files).read().toSpec("app", true);
  }

  private void assertRefused(String files, String reason) {
    String message =
        String.valueOf(assertThrows(ComposeError.class, () -> spec(files)).getMessage());
    assertTrue(message.contains(reason), message);
  }

  @Test
  void acceptsDefaultTmpfsOptionsAPortRangeAndAnUnsetNameServer() throws IOException {
    ServiceSpec web =
        spec("services: {web: {image: a, tmpfs: '/tmp:rw,noexec,nosuid,size=64m', dns: '${UNSET}',"
                + " ports: [{target: 80, published: 8080-8081}]}}")
            .getServices(0)
            .getSpec();
    assertEquals(
        64 << 20, web.getTask().getContainer().getMounts(0).getTmpfsOptions().getSizeBytes());
    assertFalse(web.getTask().getContainer().hasDnsConfig());
    assertEquals(
        List.of(8080, 8081),
        web.getEndpoint().getPortsList().stream().map(PortConfig::getPublishedPort).toList());
  }

  @Test
  void secretOfAnIncludedProjectComesFromThatProjectsVariables() throws IOException {
    StackSpec spec =
        spec(
            "include: [db/compose.yaml]\n"
                + "== db/.env\n"
                + "KEY=inner\n"
                + "== db/compose.yaml\n"
                + "services: {db: {image: a, secrets: [key]}}\n"
                + "secrets: {key: {environment: KEY}}");
    assertEquals("inner", spec.getSecrets(0).getData().toStringUtf8());
  }

  @Test
  void textThatMultipliesIsRefused() {
    String large = "x".repeat(900_000);
    assertRefused(
        "services: {a: {image: a, command: '" + "$V".repeat(1000) + "'}}\n== .env\nV=" + large,
        "too much text");
    assertRefused(
        "x-a: &a " + large + "\nservices: {a: {image: a, command: [" + "*a,".repeat(1000) + "]}}",
        "too much text");
    assertRefused(
        "services:\n  base: {image: a, command: "
            + large
            + "}\n"
            + IntStream.range(0, 500)
                .mapToObj("  s%d: {extends: base}\n"::formatted)
                .collect(Collectors.joining()),
        "used too often");
    assertRefused("include: [compose.yaml]", "forms a cycle");
  }

  @Test
  void namedServiceBringsItsProfileAndDependenciesButNothingElse() throws IOException {
    String files =
        """
        services:
          tool: {image: a, profiles: [tools], depends_on: [db]}
          db: {image: a}
          web: {image: a, networks: [front], secrets: [key]}
        networks: {front: {}}
        secrets: {key: {content: k}}
        """;
    ComposeFile file = reader(files).service("tool").scale("db", 2).read();
    StackSpec spec = file.toSpec("app", true);
    assertEquals(List.of("app_web"), file.inactiveServices("app"));
    assertEquals(
        List.of(2, 1, 0),
        List.of(spec.getServicesCount(), spec.getNetworksCount(), spec.getSecretsCount()));
    assertEquals(2, spec.getServices(1).getSpec().getReplicated().getReplicas());
    assertEquals(
        0,
        reader(files)
            .service("tool")
            .withoutDependencies()
            .read()
            .toSpec("app", true)
            .getServices(0)
            .getAfterCount());
    assertThrows(ComposeError.class, () -> reader(files).service("nope").read());
  }

  @Test
  void downDeletesDeclaredAndAnonymousVolumesButNoBindMounts() throws IOException {
    ComposeFile file =
        reader(
                "services: {a: {image: a, volumes: ['./data:/d', 'named:/n']}}\n"
                    + "volumes: {named: {}}")
            .read();
    assertEquals(List.of("app_named"), file.volumeNames("app"));
    ServiceSpec.Builder service = ServiceSpec.newBuilder();
    ContainerSpec.Builder container = service.getTaskBuilder().getContainerBuilder();
    container.addMountsBuilder().setSource("app_anon-data-backup");
    for (String source : List.of("app_anon-a-d-abcdef-{{.Task.Slot}}", "app_anon-g-abcdef")) {
      container
          .addMountsBuilder()
          .setSource(source)
          .getVolumeOptionsBuilder()
          .putLabels(ProjectLabels.ANONYMOUS, "new");
    }
    List<String> owned = List.of("app_named", "app_anon-a-d-abcdef-12", "app_anon-g-abcdef");
    Stream<String> others =
        Stream.of(
            "app_dir-data", "app_anon-data-backup", "app_anon-a-d-former-1", "app_anon-g-abcdef-1");
    assertEquals(
        owned,
        Stream.concat(owned.stream(), others)
            .filter(volume -> file.ownsVolume("app", List.of(service.build()), volume))
            .toList());
  }

  @Test
  void unhealthyTaskIsStoppedOnlyIfItIsSureToBeReplaced() throws IOException {
    for (String keys :
        List.of(
            "restart: 'no'",
            "restart: 'on-failure:3'",
            "restart: always",
            "deploy: {restart_policy: {}}")) {
      assertEquals(
          keys.contains("'"),
          spec("services: {a: {image: a, " + keys + "}}")
              .getServices(0)
              .getSpec()
              .getAnnotations()
              .containsLabels(ProjectLabels.KEEP_UNHEALTHY),
          keys);
    }
  }

  @Test
  void startingTaskIsStoppedOnlyIfDeployAsksForIt() throws IOException {
    String rollback = "deploy: {update_config: {failure_action: rollback}}";
    String data = "volumes: ['/srv:/srv'], ";
    Map<String, Boolean> keeps =
        Map.of(
            "restart: 'no'",
            true,
            "restart: unless-stopped",
            true,
            rollback,
            false,
            data + rollback,
            true,
            data + "deploy: {restart_policy: {}}",
            false);
    for (var keys : keeps.entrySet()) {
      ServiceSpec service =
          spec("services: {a: {image: a, " + keys.getKey() + "}}").getServices(0).getSpec();
      assertEquals(
          keys.getValue(),
          SlowStart.isAllowed(service.getAnnotations(), service.getTask()),
          keys.getKey());
    }
  }

  @Test
  void siteLeavesOnlyItsOmittedUpdateSettingsToTheManagers() throws IOException {
    Map<String, String> expected =
        Map.of(
            "init: true", "",
            "ports: ['80:80']", "order,rollback-order,failure-action",
            "labels: {dev.swarm.domain: a.example.com}", "order,rollback-order,failure-action",
            "ports: [80], deploy: {update_config: {order: stop-first}}", "",
            "ports: [80], deploy: {update_config: {order: start-first}}", "rollback-order",
            "ports: [80], deploy: {update_config: {failure_action: pause}}", "order,rollback-order",
            "ports: [80], deploy: {rollback_config: {order: stop-first}}", "order,failure-action");
    for (Map.Entry<String, String> keys : expected.entrySet()) {
      assertEquals(
          keys.getValue(),
          spec("services: {a: {image: a, " + keys.getKey() + "}}")
              .getServices(0)
              .getSpec()
              .getAnnotations()
              .getLabelsOrDefault(ProjectDefault.LABEL, ""),
          keys.getKey());
    }
  }

  @Test
  void startUndoesStop() throws IOException {
    for (String deploy : List.of("replicas: 3", "mode: global")) {
      ServiceSpec service =
          spec("services: {a: {image: a, deploy: {" + deploy + "}}}").getServices(0).getSpec();
      ServiceSpec.Builder edited = service.toBuilder();
      ProjectStops.stop(edited);
      ProjectStops.stop(edited);
      assertEquals(0, edited.getReplicated().getReplicas());
      ProjectStops.start(edited);
      assertEquals(service, edited.build());
    }
  }

  @Test
  void serviceThatAnotherCommandStartedCanBeStoppedAndRestarted() throws IOException {
    for (String deploy : List.of("replicas: 3", "mode: global")) {
      ServiceSpec service =
          spec("services: {a: {image: a, deploy: {" + deploy + "}}}").getServices(0).getSpec();
      ServiceSpec.Builder stopped = service.toBuilder();
      ProjectStops.stop(stopped);
      ServiceSpec.Builder scaled = service.toBuilder();
      scaled.getAnnotationsBuilder().putLabels(ProjectLabels.STOPPED, "1");
      ServiceSpec.Builder restarted = scaled.clone();
      ProjectStops.stop(scaled);
      assertEquals(stopped.build(), scaled.build());
      ProjectStops.start(restarted);
      assertEquals(1, restarted.getTask().getForceUpdate());
      assertEquals(service.getReplicated(), restarted.getReplicated());
    }
  }
}
