package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.RentedMachines.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.RentedMachines;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loses the leader, which has the database, and repairs the swarm as an owner would. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Tag("alone")
final class ReinstalledManagerIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Pattern COMMAND = Pattern.compile("'(swarm [^']+)'");
  private static final String POSTGRES = "127.0.0.1:5000/postgres";
  private static final String SETUP =
      "swarm setup prod --yes --archive %s %s %s %s"
          .formatted(RentedMachines.ARCHIVE, url(1), url(2), url(3));

  private static final String PROJECT =
      """
      swarm update --dispatcher-heartbeat 8s
      mkdir /shop; cd /shop; echo secret >password
      cat >compose.yaml <<END
      services:
        db:
          image: %s
          environment: {POSTGRES_PASSWORD_FILE: /run/secrets/password}
          secrets: [password]
          volumes: ['data:/var/lib/postgresql/data']
      secrets: {password: {file: password}}
      volumes: {data: {}}
      END
      for node in node2 node3; do swarm node update --availability pause $node; done
      swarm compose up -d --wait
      for node in node2 node3; do swarm node update --availability active $node; done
      """
          .formatted(POSTGRES);

  private final ScenarioLog log =
      ScenarioLog.of(
          "reinstalled-manager",
          Path.of(System.getProperty("swarm.e2e.records", "target/e2e"))
              .resolve("reinstalled-manager"));
  @AutoClose private RentedMachines machines;
  @TempDir Path scratch;

  @BeforeEach
  void boot() throws IOException {
    machines = RentedMachines.boot(log, 3);
    loadImages(1, 2, 3);
  }

  @Test
  void setupAndTheCommandsThatHealthPrintsRestoreThreeVotersAndTheLastBackup() throws IOException {
    machines.onLaptop(SETUP).ok();
    machines.onLaptop(PROJECT).ok();
    awaitRows("create table orders as select 'first backup' as item");
    machines.onLaptop(RentedMachines.ENABLE_BACKUPS).ok();
    awaitRows("insert into orders values ('last backup')");
    machines.onLaptop("swarm backup run").ok();
    awaitRows("insert into orders values ('never saved')");
    assertEquals(
        "node1",
        machines
            .onLaptop("swarm service ps -f desired-state=running --format {{.Node}} shop_db")
            .line());
    String lost = machines.onLaptop("swarm node inspect -f {{.ID}} node1").line();

    log.step("reinstall the host, and repeat the setup");
    machines.reinstall(1);
    loadImages(1);
    Poller.await(
        "the node is Down",
        LIMIT,
        () ->
            machines
                .on(2, "swarm node inspect -f {{.Status.State}} " + lost)
                .out()
                .contains("down"));
    CommandResult setup = machines.onLaptop(SETUP);
    String plan = setup.ok();
    assertTrue(setup.err().contains("Run 'swarm health' now"), setup::toString);
    assertTrue(
        plan.lines()
            .anyMatch(line ->
                line.contains(lost) && line.contains("demote") && line.contains("shop_data")),
        plan);
    assertThreeVoters();
    assertEquals(
        "worker", machines.onLaptop("swarm node inspect -f {{.Spec.Role}} " + lost).line());
    assertEquals("0/1", machines.onLaptop("swarm service ls --format {{.Replicas}}").line());

    log.step("run the commands that health prints");
    CommandResult health = machines.onLaptop("swarm health");
    List<String> commands = commandsForALostNode(health.out());
    assertFalse(health.succeeded() || commands.isEmpty(), health::toString);
    for (String command : commands) {
      machines.onLaptop(command).ok();
    }

    log.step("the swarm is whole again");
    assertEquals("first backup\nlast backup\n", awaitRows("select item from orders order by item"));
    Poller.await(
        "the swarm is healthy", LIMIT, () -> machines.onLaptop("swarm health").succeeded());
    assertThreeVoters();
    assertEquals(3, machines.onLaptop("swarm node ls -q").ok().lines().count());
  }

  /**
   * Reads the problems, which are the first paragraph, without the remedy for a node that returns.
   */
  private static List<String> commandsForALostNode(String health) {
    return health
        .lines()
        .takeWhile(line -> !line.isBlank())
        .map(line -> line.replaceFirst("start its daemon.*; if the node is permanently gone", ""))
        .flatMap(line -> COMMAND.matcher(line).results())
        .map(found -> found.group(1))
        .toList();
  }

  /** Stands in for a registry. */
  private void loadImages(int... numbers) {
    RealImages.restic(machines.engines(scratch, numbers));
    RealImages.postgres(POSTGRES, machines.engines(scratch, numbers));
  }

  /** Runs a statement once the database accepts connections. */
  private String awaitRows(String statement) {
    Poller.await(
        "the database runs",
        LIMIT,
        () -> machines.onLaptop("swarm exec shop_db pg_isready").succeeded());
    return machines
        .onLaptop("swarm exec shop_db psql -U postgres -qAtc \"" + statement + "\"")
        .ok();
  }

  private void assertThreeVoters() {
    String voters =
        machines
            .onLaptop(
                "swarm node ls --format '{{if .ManagerStatus}}{{.Hostname}} {{.Status}}"
                    + " {{.ManagerStatus}}{{end}}'")
            .ok();
    assertEquals(
        List.of("node1 Ready Reachable", "node2 Ready Reachable", "node3 Ready Reachable"),
        voters
            .replace("Leader", "Reachable")
            .lines()
            .filter(line -> !line.isBlank())
            .sorted()
            .toList());
  }
}
