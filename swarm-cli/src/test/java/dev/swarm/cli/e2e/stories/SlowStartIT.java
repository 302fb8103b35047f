package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.e2e.lab.UserShell;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Deploys tasks whose migrations outlast their health checks' retries. */
@NeedsHosts
@FullSuiteOnly
final class SlowStartIT {
  private static final String PROJECT =
      """
      == compose.yaml
      x-slow: &slow
        image: busybox
        init: true
        restart: unless-stopped
        command: sleep 600
        healthcheck: {test: test -e /migrated, interval: 200ms, retries: 1}
      services:
        db:
          <<: *slow
          volumes: [data:/data]
          deploy: {placement: {constraints: [node.role==manager]}}
        app:
          <<: *slow
          deploy: {placement: {constraints: [node.role==worker]}}
      volumes: {data: {}}
      """;

  private static String containers(Host host) {
    return host.docker("ps", "--all", "--quiet", "--filter=name=^shop_(db|app)\\.").line();
  }

  @Test
  void startingTasksSurviveTheirChecksARestartAndAnotherUp() throws IOException {
    try (TestEnvironment lab = TestEnvironment.open("slow-start")) {
      Host manager = lab.host("manager");
      Host stock = lab.host("stock");
      manager.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1");
      SwarmDriver swarm = SwarmSetup.start(manager);
      stock.engine().start();
      stock.docker("swarm", "join", "--token", swarm.workerToken(), swarm.endpoint()).ok();
      swarm.awaitReady(stock);
      UserShell shell = new UserShell(manager, manager.disk().resolve("shop"));
      ComposeFixture.write(shell.directory(), PROJECT);

      shell.expect(1, "timed out after 10s", "swarm compose up --timeout 10s");
      String db = containers(manager);
      String app = containers(stock);
      manager.daemon().stop();
      manager.daemon().start();
      shell.expect(1, "unhealthy", "swarm compose up --timeout 3s");

      manager.docker("exec", db, "touch", "/migrated").ok();
      stock.docker("exec", app, "touch", "/migrated").ok();
      shell.expect(0, "db: unchanged", "swarm compose up --wait");
      assertEquals(db, containers(manager));
      assertEquals(app, containers(stock));
    }
  }
}
