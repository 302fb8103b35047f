package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.core.operation.deploy.DeployRequests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the ways to end an ordered deploy that waits at a canary. */
@NeedsHosts
@FullSuiteOnly
final class DeployAbortIT {
  private static final String STACK =
      """
      x-app: &app
        image: busybox
        command: [sleep, "1000"]
        stop_grace_period: 1s
        environment: {VERSION: "%d"}
      services:
        api:
          <<: *app
          deploy: {update_config: {monitor: 1s}, labels: {dev.swarm.update-canary: "1"}}
        web:
          <<: *app
          depends_on: [api]
          deploy: {update_config: {monitor: 1s}}
      """;

  @Test
  void laterServicesChangeOnlyAfterAPromotion() throws Exception {
    try (TestEnvironment lab = TestEnvironment.open("deploy-abort");
        var background = Executors.newVirtualThreadPerTaskExecutor()) {
      Host manager = lab.host("manager0");
      SwarmDriver swarm = SwarmDriver.init(manager);
      deploy(manager, STACK.formatted(1));

      lab.journal().step("an update back to the first version");
      deploy(manager, STACK.formatted(2));
      manager.swarm("service", "update", "--env-add", "VERSION=1", "shop_api").ok();
      CommandResult status = manager.swarm("stack", "status", "shop");
      assertTrue(status.err().contains("was aborted"), status::toString);
      assertVersion(manager, 1);

      lab.journal().step("stack cancel");
      deploy(manager, STACK.formatted(3));
      CommandResult cancel = manager.swarm("stack", "cancel", "shop");
      assertTrue(cancel.err().contains("Not deployed: shop_web"), cancel::toString);
      manager.swarm("stack", "cancel", "--rollback", "shop").ok();
      swarm.awaitReplicas("shop_api", 1);
      assertVersion(manager, 1);

      lab.journal().step("a stack that is too large for the managers");
      Files.writeString(manager.disk().resolve("data"), "x");
      String configs =
          IntStream.range(0, DeployRequests.OBJECTS_MAX)
              .mapToObj("  c%d: {file: data}\n"::formatted)
              .collect(Collectors.joining("", "configs:\n", ""));
      var client = background.submit(() -> deploy(manager, STACK.formatted(4) + configs));
      while (!manager.swarm("service", "inspect", "shop_api").ok().contains("wait for promotion")) {
        assertKeepsRunning(client);
      }
      assertKeepsRunning(client);
      manager.swarm("stack", "promote", "--detach", "shop").ok();
      assertTrue(client.get().contains("Keep this command running"));
      assertVersion(manager, 4);
    }
  }

  /** Gives the client the time to poll, and to exit if it would. */
  private static void assertKeepsRunning(Future<String> client) {
    assertThrows(TimeoutException.class, () -> client.get(3, TimeUnit.SECONDS));
  }

  private static String deploy(Host manager, String stack) throws IOException {
    Path file = Files.writeString(manager.disk().resolve("shop.yml"), stack);
    return manager
        .swarm(
            "stack", "deploy", "--ordered", "--resolve-image=never", "-c", file.toString(), "shop")
        .ok();
  }

  private static void assertVersion(Host manager, int version) {
    for (String service : List.of("shop_api", "shop_web")) {
      assertEquals(
          "[VERSION=" + version + "]",
          manager
              .swarm(
                  "service",
                  "inspect",
                  "--format",
                  "{{.Spec.TaskTemplate.ContainerSpec.Env}}",
                  service)
              .ok()
              .strip());
    }
  }
}
