package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.ComposeFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Edits a project whose monitor period would outlast the test. */
@NeedsHosts
@FullSuiteOnly
final class ComposeWaitIT {
  private static final String PROJECT =
      """
      == compose.yaml
      x-service: &service {init: true, command: sleep 600, deploy: {update_config: {monitor: 1h}}}
      services:
        web: {<<: *service, build: ., healthcheck: {test: grep v /page, interval: 200ms}}
        proxy: {<<: *service, build: {dockerfile_inline: FROM busybox}, depends_on: [web]}
      == Dockerfile
      FROM busybox
      COPY page /
      """;

  @Test
  void waitEndsWithTheHealthCheckAndOnlyTheEditedImageIsExported() throws IOException {
    try (TestEnvironment lab = TestEnvironment.open("compose-wait")) {
      Host manager = lab.host("manager");
      SwarmSetup.start(manager);
      ImageBuilder client = new ImageBuilder(manager, ImageBuilder.deployer(manager, "shop"));
      Path project = ComposeFixture.write(manager.disk().resolve("shop"), PROJECT);
      String up = "compose -f " + project + "/compose.yaml up --wait";
      for (String version : List.of("v1", "v2")) {
        Files.writeString(project.resolve("page"), version);
        client.swarm(up).ok();
        assertEquals(version, manager.swarm("exec", "shop_web", "cat", "/page").ok());
      }
      assertEquals(
          3,
          manager
              .docker("events", "--since=10m", "--until=-1s", "--filter=event=save")
              .ok()
              .lines()
              .count());
      Files.writeString(project.resolve("page"), "broken");
      CommandResult failed = client.swarm(up + " --wait-timeout 5");
      assertTrue(failed.code() == 1 && failed.err().contains("unhealthy"), failed::toString);
    }
  }
}
