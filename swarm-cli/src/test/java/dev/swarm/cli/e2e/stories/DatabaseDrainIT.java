package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the README's four commands, and drains a Postgres under write load with default settings.
 */
@NeedsHosts
@NeedsRealPrograms
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class DatabaseDrainIT {
  private static final String POSTGRES = "postgres:15";
  private static final String PAGE = "hello";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("database-drain");
  private final Host first = lab.host("node1");
  private final Host second = lab.host("node2");
  private final List<Host> nodes = List.of(first, second);
  private final SwarmDriver swarm = SwarmDriver.of(first);

  @Test
  void everyRowSurvivesOnTheNewestEngine() {
    drainDatabase(EngineKind.NEWER);
  }

  @Test
  @FullSuiteOnly
  void everyRowSurvivesOnTheInstalledEngine() {
    drainDatabase(EngineKind.STOCK);
  }

  private void drainDatabase(EngineKind engine) {
    Concurrently.forEach(
        nodes,
        node -> {
          node.engine().of(engine).start();
          node.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1").start();
        });
    RealImages.nginx("nginx", PAGE, nodes);
    RealImages.postgres(POSTGRES, nodes);

    lab.journal().step("the README's commands");
    run("init --advertise-addr " + first.address());
    second.swarm("join", "--token", swarm.workerToken(), swarm.endpoint()).ok();
    run("service create --name web --replicas 2 --publish 80:80 nginx");
    run("node drain --wait node2");
    assertEquals(2, swarm.count("web", first));
    assertEquals(PAGE, second.page(first, 80).strip());

    lab.journal().step("a plain service with a named volume");
    first.daemon().swarmWithInput(PostgresLoad.PASSWORD, "secret", "create", "password", "-").ok();
    run(
        "service create --name db --publish 5432:5432 --secret password"
            + " --env POSTGRES_PASSWORD_FILE=/run/secrets/password"
            + " --mount source=pgdata,target=/var/lib/postgresql/data "
            + POSTGRES);
    PostgresLoad database = new PostgresLoad(lab.host("client"), first, nodes, 1);
    database.assertCompleteAndWritableOn(first);

    lab.journal().step("node update --availability drain");
    run("node update --availability active node2");
    run("node update --availability drain node1");
    Poller.await(
        "db runs on node2",
        SwarmDriver.LIMIT.multipliedBy(2),
        () -> swarm.count("db", second) == 1);
    SwarmDriver.awaitContainers(Map.of(first, 0));
    database.assertCompleteAndWritableOn(second);
  }

  private void run(String line) {
    first.swarm(line.split(" ")).ok();
  }
}
