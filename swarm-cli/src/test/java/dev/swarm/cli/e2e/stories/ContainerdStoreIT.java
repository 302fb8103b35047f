package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.Buildx;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.ImageStore;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.e2e.lab.UserShell;
import dev.swarm.testing.ComposeFixture;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the images that a project leaves in an engine with the containerd store and BuildKit. */
@NeedsHosts
@NeedsDockerCompose
@FullSuiteOnly
final class ContainerdStoreIT {
  private static final String SHOP =
      """
      == compose.yaml
      services:
        web:
          build: .
          init: true
          command: sleep 999
          deploy: {update_config: {monitor: 1s}}
      == Dockerfile
      FROM busybox
      COPY version /
      == version
      one
      """;
  private static final String UNTAGGED =
      "docker images --all --digests --format '{{.Repository}} {{.ID}}' | grep '^<none>' || true";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("containerd-store");
  private final Host node = lab.host("manager0");
  private final Path project = node.disk().resolve("shop");

  @BeforeEach
  void start() throws IOException {
    node.engine().with(ImageStore.CONTAINERD);
    SwarmSetup.start(node);
    Buildx.install(node.disk());
    ComposeFixture.write(project, SHOP);
  }

  @Test
  void repeatedDeploysLeaveNoUntaggedImages() {
    shell("swarm compose up").ok();
    String untagged = shell(UNTAGGED).ok();

    shell("swarm compose up; swarm compose up").ok();
    assertEquals(untagged, shell(UNTAGGED).ok());

    shell("echo two >version; swarm compose up").ok();
    assertEquals("two", shell("swarm compose exec -T web cat /version").line());
    assertEquals(untagged, shell(UNTAGGED).ok());
  }

  @Test
  void ejectedImageHasAllItsLayersAndCanBeAdoptedAgain() {
    shell("swarm compose up; echo two >version; docker build -t shop-web .").ok();

    CommandResult ejected = shell("swarm compose eject --yes; docker-compose up -d");

    assertFalse((ejected.ok() + ejected.err()).contains("Cannot load"), ejected::toString);
    assertEquals("one", shell("docker-compose exec -T web cat /version").line());
    long savedBytes = Long.parseLong(shell("docker save shop-web | wc -c").line());
    assertTrue(savedBytes > 1_000_000, "docker save wrote " + savedBytes + " bytes");
    shell("swarm compose up --adopt --yes").ok();
  }

  private CommandResult shell(String script) {
    return new UserShell(node, project).run(script);
  }
}
