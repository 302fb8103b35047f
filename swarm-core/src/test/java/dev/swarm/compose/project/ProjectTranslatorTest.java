package dev.swarm.compose.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProjectTranslatorTest {
  @TempDir Path folder;

  private ProjectTranslator translate(String files) throws IOException {
    return new ProjectTranslator(
        ComposeFile.project(ComposeFixture.write(folder, "== compose.yaml\n" + files))
            .variables(Map.of("PWD", folder.toString(), "KEY", "k"))
            .read()
            .contents(),
        new StackNamespace("app"));
  }

  private List<ServiceSpec> services(String files) throws IOException {
    return translate(files).toSpec().getServicesList().stream().map(StackService::getSpec).toList();
  }

  private static List<String> mounts(ServiceSpec spec) {
    ContainerSpec container = spec.getTask().getContainer();
    return Stream.concat(
            container.getMountsList().stream()
                .map(mount -> mount.getTarget() + " " + mount.getType() + " " + mount.getSource()),
            container.getConfigsList().stream().map(config -> config.getFile().getName()))
        .map(String::strip)
        .sorted()
        .toList();
  }

  @Test
  void disabledHealthCheckMayHaveATest() throws IOException {
    ServiceSpec web =
        services("services: {web: {image: web, healthcheck: {test: x, disable: 'true'}}}\n")
            .getFirst();
    assertEquals(List.of("NONE"), web.getTask().getContainer().getHealthcheck().getTestList());
  }

  @Test
  void serviceKeysKeepTheirComposeMeaning() throws IOException {
    List<ServiceSpec> all =
        services(
            """
            services:
              db: {image: db, container_name: pg, restart: always, cpu_quota: 50000, mem_limit: 64m, memswap_limit: 96m}
              migrate: {image: web, entrypoint: "", command: [run], network_mode: host, ports: ["1:1"]}
              web:
                image: web
                links: ["db:database"]
                environment: {A: "{{b}}"}
                depends_on: {migrate: {condition: service_completed_successfully}}
            """);
    TaskSpec db = all.get(0).getTask();
    assertEquals(List.of("database", "pg", "db"), db.getNetworks(0).getAliasesList());
    assertEquals(RestartCondition.ANY, db.getRestart().getCondition());
    assertEquals(500_000_000, db.getResources().getLimits().getNanoCpus());
    assertEquals(32 << 20, db.getResources().getSwapBytes().getValue());
    assertTrue(all.get(1).hasReplicatedJob());
    assertEquals(List.of("run"), all.get(1).getTask().getContainer().getCommandList());
    assertEquals("host", all.get(1).getTask().getNetworks(0).getTarget());
    assertEquals(0, all.get(1).getEndpoint().getPortsCount());
    assertTrue(all.get(2).getTask().hasRestart());
    assertEquals(RestartCondition.NONE, all.get(2).getTask().getRestart().getCondition());
    assertEquals("A={{\"{{\"}}b}}", all.get(2).getTask().getContainer().getEnv(0));
  }

  @Test
  void laterYamlDocumentOverridesAnEarlierOne() throws IOException {
    List<ServiceSpec> all =
        services(
            """
            services: {web: {image: one, cap_add: [CHOWN], group_add: [a]}}
            ---
            services: {web: {image: two, cap_add: [KILL], group_add: !override [b]}}
            """);

    ContainerSpec web = all.getFirst().getTask().getContainer();
    assertEquals("two", web.getImage());
    assertEquals(List.of("CAP_CHOWN", "CAP_KILL"), web.getCapabilityAddList());
    assertEquals(List.of("b"), web.getGroupsList());
  }

  @Test
  void readersOfAWritableDirectoryShareItsSingleVolume() throws IOException {
    List<ServiceSpec> all =
        services(
            """
            services:
              db: {image: db, volumes: ["$PWD/data/db:/db", "./logs:/logs", "/etc/localtime:/t:ro"]}
              backup: {image: b, volumes: ["./data:/all:ro", "./logs/:/logs:ro"]}
            == data/db/rows
            1
            == data/README
            """);
    String data = "VOLUME app_dir-data-db-0eabce7b";
    assertEquals(
        List.of("/db " + data, "/logs VOLUME app_dir-logs", "/t BIND /etc/localtime"),
        mounts(all.get(0)));
    assertEquals(
        List.of("/all TMPFS", "/all/README", "/all/db " + data, "/logs VOLUME app_dir-logs"),
        mounts(all.get(1)));
    assertEquals(
        "single",
        all.get(0)
            .getTask()
            .getContainer()
            .getMounts(0)
            .getVolumeOptions()
            .getLabelsMap()
            .get("dev.swarm.volume.kind"));
    assertEquals("never", all.get(0).getAnnotations().getLabelsMap().get(RescheduleDelay.LABEL));
  }

  @Test
  void privateFileBecomesASecretAndLargeDirectoryGoesIntoTheImage() throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("key"), "k"),
        PosixFilePermissions.fromString("rw-------"));
    ProjectTranslator project =
        translate(
            "services: {web: {image: web, volumes: ['./key:/key:ro', './site:/site:ro']}}\n"
                + "== site/big\n"
                + "x".repeat(1 << 20));
    assertEquals("app_file-key", project.toSpec().getSecrets(0).getAnnotations().getName());
    assertEquals(0, project.toSpec().getConfigsCount());
    assertEquals(List.of("web"), project.images().services());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          false | build: plain
          false | build: {dockerfile_inline: "FROM --platform=$$P node:$$V"}
          true  | build: derived
          true  | build: {dockerfile_inline: "FROM $${P}-base"}
          true  | build: {dockerfile_inline: COPY --from=extra / /}
          true  | build: {context: plain, args: [BASE=app-base]}
          true  | build: {context: plain, additional_contexts: [b=service:base]}
          true  | build: "https://example.invalid/web.git"
          true  | image: app-base
          """)
  void buildWaitsOnlyForAnImageThatItMayUse(boolean waits, String web) throws IOException {
    ProjectTranslator project =
        translate(
            """
            services: {base: {build: {context: plain, tags: [extra]}}, web: {%s}}
            == plain/Dockerfile
            FROM busybox
            == derived/Dockerfile
            FROM app-base
            """
                .formatted(web));
    assertEquals(waits, project.images().mayUse("web", "base"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          web api | FROM app-web
          web api | from --platform=$P docker.io/library/app-web:latest as app-web
          web api | ARG BASE=busybox;FROM $BASE
          web api | ARG P="app";FROM ${P}-web:${UNSET:-latest}
          web api | FROM busybox;COPY --from=extra / /
          web api | FROM busybox;RUN --mount=type=bind,from=app-web,target=/w true
          api web | FROM app-web:1;WORKDIR /app-web
          api web | FROM busybox AS extra;FROM extra;# COPY --from=app-web / /
          api web | FROM $UNSET;FROM ${;FROM :@
          """)
  void imageIsBuiltBeforeTheImagesThatNameIt(String order, String dockerfile) throws IOException {
    ProjectTranslator project =
        translate(
            """
            services:
              api: {build: {context: api, args: [BASE=app-web, UNSET]}}
              web: {build: {context: web, tags: [extra]}}
            == web/Dockerfile
            FROM busybox
            == api/Dockerfile
            """
                + dockerfile.replace(';', '\n'));
    assertEquals(order, String.join(" ", project.images().services()));
  }

  @ParameterizedTest
  @CsvSource({
    "true, node, b, RUN make",
    "false, golang, b, RUN make",
    "true, node, a, COPY . /",
    "false, node, b, COPY . /"
  })
  void buildsShareAStepIfTheyBeginAlike(boolean shared, String base, String context, String step)
      throws IOException {
    ProjectTranslator project =
        translate(
            """
            services: {a: {build: a}, b: {build: {context: %2$s, dockerfile: Other}}}
            == a/Dockerfile
            FROM node AS first
            # a comment
            %3$s
            == %2$s/Other
            FROM %1$s
            %3$s
            """
                .formatted(base, context, step));
    assertEquals(shared, project.images().mayShareStep("b", "a"));
  }

  @Test
  void buildComesBeforeTheUsersOfItsImageAndKeepsItsSecretsLocal() throws IOException {
    ProjectTranslator project =
        translate(
            """
            services:
              worker: {image: shop}
              web: {image: shop, build: {context: /src, dockerfile: D, target: t, args: [KEY, NO], secrets: [key]}}
            secrets: {key: {environment: KEY}}
            """);
    Map<String, String> variables = new HashMap<>();
    assertEquals(List.of("web", "worker"), project.images().services());
    assertEquals(
        "build P --tag=shop:latest --file=/src/D --target=t --build-arg=KEY=k"
            + " --secret=id=key,env=SWARM_BUILD_SECRET_0 /src",
        String.join(" ", project.images().arguments("web", "P", variables)));
    assertEquals(Map.of("SWARM_BUILD_SECRET_0", "k"), variables);
    assertEquals(0, project.toSpec().getSecretsCount());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "network_mode: service:db|--profile p",
        "ipc: none|service:NAME",
        "volumes_from: [db]|--profile p",
        "networks: {default: {ipv4_address: 10.0.0.256}}|must be an IPv4 address",
        "networks: {default: {use_service_name_alias: false}}|rename the service",
        "umask: 0077|entrypoint",
        "pull_refresh_after: soon|must be an interval",
        "post_start: [{user: root}]|needs a command",
        "pre_stop: [{command: x, image: other}]|unknown key",
        "pre_start: [{command: x, volumes: [/v]}]|set it on the service",
        "extends: web|cycle",
        "extends: nope|has no service",
        "extends: {file: no.yml, service: a}|no such file",
        "depends_on: [db]|--profile p",
        "links: [nope]|undefined service",
        "env_file: no.env|no such file",
        "memswap_limit: 1g|mem_limit"
      })
  void settingThatCannotWorkIsRejectedAtItsLine(String setting, String remedy) {
    String message =
        String.valueOf(
            assertThrows(
                    ComposeError.class,
                    () ->
                        services(
                            "services:\n"
                                + "  db: {image: db, profiles: [p]}\n"
                                + "  web:\n"
                                + "    image: web\n"
                                + "    "
                                + setting))
                .getMessage());
    assertTrue(message.contains("compose.yaml:5:") && message.contains(remedy), message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"A B=hidden", "A=\"hidden", "=hidden", "A=hidden${"})
  void malformedEnvFileIsRejectedAtItsLineWithoutItsValue(String line) {
    String message =
        String.valueOf(
            assertThrows(
                    ComposeError.class,
                    () -> services("services: {}\n== .env\nOK='1\r\n2'\r\n" + line))
                .getMessage());
    assertTrue(message.contains(".env:3:") && !message.contains("hidden"), message);
  }
}
