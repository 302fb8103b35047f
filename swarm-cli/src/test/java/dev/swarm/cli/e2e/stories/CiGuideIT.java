package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestCa;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Runs the commands, the project and the script of the CI guide, as its two deployers. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
final class CiGuideIT {
  private static final String SHOP = "https://shop.example.com/cgi-bin/orders";
  private static final String PREVIEW = "https://pr-7.preview.example.com/cgi-bin/orders";

  /** Each request opens a database connection, so a password that stops working fails it. */
  private static final String APPLICATION =
      """
      == Dockerfile
      FROM postgres:18
      COPY --chown=app . /app/
      WORKDIR /app
      VOLUME /tmp
      CMD ["busybox", "httpd", "-f", "-p", "8000", "-h", "/app"]
      == migrate
      #!/bin/sh
      export PGPASSWORD=$(cat /run/secrets/db_password)
      psql -v ON_ERROR_STOP=1 -c 'create table if not exists orders (id int)' \\
        -c 'alter table orders add if not exists total int' -c 'insert into orders values (1)'
      == cgi-bin/orders
      #!/bin/sh
      printf 'Content-Type: text/plain\\r\\n\\r\\n'
      PGPASSWORD=$(cat /run/secrets/db_password) psql -Atc "select count(*) || ' orders' from orders" 2>&1
      == compose.override.yaml
      services:
        web: &placed
          init: true
          deploy: {placement: {constraints: [node.role==$ROLE]}}
        migrate: *placed
        login: *placed
        db: *placed
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("ci-guide");
  private final Host manager = lab.host("manager");
  private final Host worker = lab.host("worker");
  private final Path checkout = manager.disk().resolve("checkout");
  private final Path bin = manager.disk().resolve("bin");

  @Test
  void passwordChangesWithoutAFailedRequestAndAPreviewLeavesNothingBehind() throws IOException {
    TestCa ca = prepareSwarm();
    writeCheckout();

    lab.journal().step("deploy production");
    ci("release", "first", "deploy shop").ok();
    assertEquals("1 orders", ca.get(manager, SHOP).line());

    lab.journal().step("change the password under requests");
    CompletableFuture<CommandResult> change =
        CompletableFuture.supplyAsync(
            () -> ci("release", "second", "deploy shop && ./ci.sh revoke shop"));
    while (!change.isDone()) {
      CommandResult response = ca.get(manager, SHOP, "--rate", "4/s", SHOP, SHOP, SHOP);
      assertTrue(response.out().matches("([12] orders\n){4}"), response::toString);
    }
    change.join().ok();
    assertEquals("2 orders", ca.get(manager, SHOP).line());
    assertEquals("1", logins());

    lab.journal().step("deploy a preview");
    List<String> production = inventory().lines().filter(line -> line.contains("shop")).toList();
    ci("preview", "other", "deploy pr-7").ok();
    assertEquals("1 orders", ca.get(manager, PREVIEW, "--insecure").line());
    assertEquals(3, worker.docker("volume", "ls", "-q").ok().lines().count());
    BackupStore.start(lab).enableS3(manager).ok();

    lab.journal().step("neither user can remove production");
    assertFails("--delete-volumes-add shop", ci("release", "", "remove shop"));
    assertFails("does not operate stack shop", ci("preview", "", "remove shop"));

    lab.journal().step("remove the preview without its files, while its node is partitioned");
    Files.delete(checkout.resolve("compose.yaml"));
    Files.delete(checkout.resolve("compose.override.yaml"));
    worker.partition();
    assertFails("cannot remove volume pr-7_db", ci("preview", "", "remove pr-7"));
    worker.heal();
    Poller.await(
        "the removal succeeds",
        Duration.ofMinutes(2),
        () -> ci("preview", "", "remove pr-7").succeeded());
    ci("preview", "", "remove pr-7").ok();

    Poller.await(
        "nothing names the preview", SwarmDriver.LIMIT, () -> !inventory().contains("pr-7"));
    assertEquals(production, inventory().lines().filter(line -> line.contains("shop")).toList());
    assertEquals("2 orders", ca.get(manager, SHOP).line());
    BackupStore.swarm(manager, "backup", "run").ok();
    String backups = BackupStore.swarm(manager, "backup", "ls").ok();
    assertTrue(backups.contains("shop_db") && !backups.contains("pr-7_db"), backups);
  }

  private TestCa prepareSwarm() throws IOException {
    List<Host> nodes = List.of(manager, worker);
    TestCa ca = TestCa.start(lab, manager);
    nodes.forEach(node -> node.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1"));
    SwarmSetup.start(manager, worker);
    RealImages.caddy(nodes);
    RealImages.restic(nodes);
    RealImages.postgres("postgres:18", nodes);
    ca.enableProxy(manager).ok();
    // The lab has no registry in which to look up the database's image.
    ComposeFixture.write(
        bin,
        """
        == swarm
        #!/bin/sh
        [ "${4:-}" != up ] || set -- "$@" --pull=never
        exec %s "$@"
        """
            .formatted(DaemonProcess.program()));
    TestCa.selfSign(manager, "DNS:*.preview.example.com", bin.resolve("chain"), bin.resolve("key"));
    assertTrue(bin.resolve("swarm").toFile().setExecutable(true));
    shell(
            bin,
            "SWARM_HOST=" + manager.daemon().url(),
            block("Prepare the swarm", "sh")
                + """
                swarm secret create preview-chain chain
                swarm secret create preview-key key
                swarm proxy certificate '*.preview.example.com' preview-chain preview-key
                """)
        .ok();
    return ca;
  }

  private void writeCheckout() throws IOException {
    ComposeFixture.write(checkout, APPLICATION);
    Files.writeString(checkout.resolve("compose.yaml"), block("The project", "yaml"));
    Files.writeString(checkout.resolve("login.sql"), block("The project", "sql"));
    Files.writeString(checkout.resolve("ci.sh"), block("The script", "sh"));
    manager.run("chmod", "-R", "a+rx", checkout.toString()).ok();
  }

  /** Returns the first code block in a language after one of the guide's headings. */
  private static String block(String heading, String language) throws IOException {
    return Pattern.compile("(?s)## " + heading + "\n.*?```" + language + "\n(.*?)```")
        .matcher(Files.readString(Path.of("../docs/guides/ci.md")))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  private CommandResult ci(String user, String password, String arguments) {
    String variables =
        "SWARM_CREDENTIAL=%s.pem ROLE=%s"
            .formatted(bin.resolve(user), user.equals("preview") ? "worker" : "manager");
    if (!password.isEmpty()) {
      variables += " DB_ADMIN_PASSWORD=admin DB_PASSWORD=" + password;
    }
    return shell(checkout, variables, "./ci.sh " + arguments);
  }

  private CommandResult shell(Path directory, String variables, String script) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "-C",
                directory.toString(),
                "PATH=" + bin + ":" + System.getenv("PATH"),
                "DOCKER_HOST=" + manager.engine().url()));
    command.addAll(List.of(variables.split(" ")));
    command.addAll(List.of("sh", "-ec", script));
    CommandResult result =
        ExternalCommands.run(manager.inside(command), Map.of(), Duration.ofMinutes(3));
    lab.journal().ran(result);
    return result;
  }

  private static void assertFails(String message, CommandResult result) {
    assertTrue(result.code() == 1 && result.err().contains(message), result::toString);
  }

  private String logins() {
    String query = "select count(*) from pg_roles where rolcanlogin and not rolsuper";
    return manager.swarm("exec", "shop_db", "psql", "-Upostgres", "-Atc", query).line();
  }

  /** Names the swarm's objects, and the worker's containers and volumes. */
  private String inventory() {
    String objects =
        shell(
                bin,
                "SWARM_HOST=" + manager.daemon().url(),
                """
                for kind in stack service network secret config volume; do
                  swarm $kind ls --format "$kind {{.Name}}"
                done
                swarm proxy ls | cut -d ' ' -f 1
                swarm image ls --pushed --format 'image {{.Stack}} {{.Image}}'
                """)
            .ok();
    return objects
        + worker.docker("ps", "--all", "--format={{.Names}}").ok()
        + worker.docker("volume", "ls", "--quiet").ok();
  }
}
