package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the stack commands against a Docker Engine manager, which has none of the extensions. */
@NeedsHosts
@FullSuiteOnly
final class StackOnDockerEngineIT {
  /** Has the lists that the two clients sort differently, and fields that have defaults. */
  private static final String STACK =
      """
      version: "3.8"
      services:
        web:
          image: busybox
          command: [sleep, "1000"]
          environment: {B: "1", A: ""}
          extra_hosts: {two: 10.9.0.1, one: 10.9.0.2}
          ports: ["8002:80", "8001:81/udp", {target: 82, mode: host}]
          volumes: ["data:/data", "/etc:/host:ro", {type: tmpfs, target: /scratch}]
          networks: [front, back]
          configs: [site]
          secrets: [key]
          ulimits: {nproc: 500, nofile: {soft: 100, hard: 200}}
          healthcheck: {test: [CMD, sleep, "0"], interval: 1s}
          stop_grace_period: 0s
          deploy:
            resources: {limits: {cpus: "0.5", memory: 64M}}
            restart_policy: {max_attempts: 3}
            update_config: {max_failure_ratio: 0.1, monitor: 1s}
      networks: {front: , back: }
      volumes: {data: }
      configs: {site: {file: data.txt}}
      secrets: {key: {file: data.txt}}
      """;

  @ParameterizedTest
  @EnumSource(names = {"STOCK", "NEWER"})
  void stackFromTheDockerCliIsRedeployedWithoutRestarts(EngineKind kind) throws IOException {
    try (TestEnvironment testEnvironment = TestEnvironment.open("stack-on-" + kind.ordinal())) {
      Host manager = testEnvironment.host("engine0");
      Path file = Files.writeString(manager.disk().resolve("shop.yml"), STACK);
      Files.writeString(file.resolveSibling("data.txt"), "content");
      manager.engine().of(kind).start();
      manager.docker("swarm", "init", "--advertise-addr", manager.address()).ok();
      manager
          .docker("stack", "deploy", "--resolve-image=never", "-c", file.toString(), "shop")
          .ok();
      Poller.await(
          "the task runs", Duration.ofMinutes(1), () -> !manager.engine().tasks().isEmpty());
      List<String> tasks = manager.engine().tasks();

      stack(manager, "plan", file).ok();
      stack(manager, "deploy", file).ok();
      assertEquals(tasks, manager.engine().tasks());

      Files.writeString(file, STACK.replace("B: \"1\"", "B: \"2\""));
      CommandResult plan = stack(manager, "plan", file);
      assertEquals(2, plan.code(), plan::toString);
      assertTrue(plan.out().contains("Env[B]: (hidden)\n    restarts shop_web.1"), plan::toString);
      assertTrue(plan.out().contains("Fit not checked"), plan::toString);
      stack(manager, "deploy", file).ok();
      stack(manager, "plan", file).ok();
    }
  }

  private static CommandResult stack(Host manager, String command, Path file) {
    return manager.swarm(
        "--host=" + manager.engine().url(),
        "stack",
        command,
        "--ordered",
        "--timeout=1m",
        "--resolve-image=never",
        "--compose-file=" + file,
        "shop");
  }
}
