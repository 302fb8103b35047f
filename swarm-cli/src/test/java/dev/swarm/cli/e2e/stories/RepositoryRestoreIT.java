package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Loses all machines of a swarm, and restores it from S3 on new ones. */
@NeedsHosts
@FullSuiteOnly
@NeedsRealPrograms
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class RepositoryRestoreIT {
  private static final String BANK =
      """
      == compose.yaml
      services:
        web:
          build: web
          init: true
          ports: ["8080:80"]
          volumes: ["uploads:/uploads"]
          deploy: {placement: {constraints: [node.hostname == node2]}, update_config: {monitor: 1s}}
        db:
          image: postgres:15
          restart: always
          environment: {POSTGRES_PASSWORD_FILE: /run/secrets/password}
          secrets: [password]
          volumes: ["data:/var/lib/postgresql/data"]
          healthcheck: {test: pg_isready -h 127.0.0.1, interval: 1s, retries: 60}
          deploy: {placement: {constraints: [node.labels.db == true]}, update_config: {monitor: 1s}}
        teller:
          image: postgres:15
          init: true
          environment: {PGPASSWORD: secret, PGHOST: db, PGUSER: postgres}
          command: sh -c 'while true; do psql -qc "call transfer()" -c checkpoint || sleep 1; done'
          deploy: {update_config: {monitor: 1s}}
      volumes: {data: {}, uploads: {}}
      secrets: {password: {file: password}}
      == password
      secret
      == web/Dockerfile
      FROM busybox
      COPY index.html /www/
      CMD ["httpd", "-f", "-h", "/www"]
      == web/index.html
      bank
      """;

  static final String ACCOUNTS =
      """
      create table accounts as select n id, 100 balance, repeat('x', 200) pad from generate_series(1, 20000) n;
      create index on accounts (id);
      create procedure transfer() language plpgsql as $$
      declare a int; b int;
      begin
        for i in 1..200 loop
          a := 1 + floor(random() * 20000); b := 1 + floor(random() * 20000);
          update accounts set balance = balance - 7 where id = a;
          update accounts set balance = balance + 7 where id = b;
          commit;
        end loop;
      end $$\
      """;

  private static final String METADATA = "cd /uploads && stat -c '%n %u:%g %a %h %F' . * sub/*";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("repository-restore");

  @Test
  void projectReturnsOnNewMachinesWithItsImageAndConsistentData() throws Exception {
    BackupStore store = BackupStore.start(lab);
    List<Host> old = hosts("node");
    Host manager = old.getFirst();
    SwarmSetup.start(manager, old.get(1), old.get(2));
    addImages(old);
    manager.swarm("node", "update", "--label-add=db=true", "node3").ok();
    Path project = ComposeFixture.write(manager.disk().resolve("bank"), BANK);
    manager
        .run(
            "env",
            "DOCKER_HOST=" + manager.engine().url(),
            DaemonProcess.program().toString(),
            "--host=" + manager.daemon().url(),
            "compose",
            "--project-directory=" + project,
            "up",
            "--pull=never")
        .ok();
    sql(manager, ACCOUNTS);
    inWeb(
        manager,
        "cd /uploads; mkdir sub; echo x >sub/a; ln sub/a b; ln -s b c; mkfifo d; chown 70:71 . sub"
            + " b; chmod 4751 b; chmod 750 .");
    String metadata = inWeb(manager, METADATA);

    lab.journal().step("back up while money moves");
    assertTrue(store.enableS3(manager).ok().contains("trial restore succeeded"));
    sql(manager, "create table later as select 1");
    assertTrue(BackupStore.swarm(manager, "backup", "run").ok().contains("complete"));
    assertTrue(manager.swarm("health").out().matches("(?s).*bank_data +node3 +\\w+ .*ago.*"));

    lab.journal().step("lose all machines");
    old.forEach(Host::powerOff);
    List<Host> fresh = hosts("new");
    Concurrently.forEach(
        fresh,
        host -> {
          host.engine().start();
          host.daemon().start();
        });
    addImages(fresh);
    Host first = fresh.getFirst();
    String[] restore = {
      "restore", "--from=" + store.recoveryFile(), "--advertise-addr=" + first.address()
    };

    lab.journal().step("interrupt the restore while it waits for the nodes");
    Path output = first.log("restore");
    Process interrupted =
        first.start(
            Stream.concat(Stream.of(DaemonProcess.program().toString()), Stream.of(restore))
                .toList(),
            Map.of("SWARM_HOST", first.daemon().url()),
            output);
    Poller.await(
        "the restore waits",
        SwarmDriver.LIMIT.multipliedBy(2),
        () -> Files.readString(output).contains("1 of 3 are Ready"));
    interrupted.descendants().forEach(ProcessHandle::destroyForcibly);
    first.swarm("restore", "--finish", "--force").assertRejected("restore --from");
    first.daemon().kill();
    first.daemon().start();
    SwarmDriver swarm = SwarmDriver.of(first);
    Poller.await(
        "the manager answers", SwarmDriver.LIMIT, () -> first.swarm("node", "ls").succeeded());
    fresh
        .subList(1, 3)
        .forEach(host -> host.swarm("join", "--token", swarm.workerToken(), swarm.endpoint()).ok());

    lab.journal().step("repeat the restore");
    String text = BackupStore.swarm(first, restore).ok();
    assertTrue(text.contains("The swarm is restored") && text.contains("replaces node3"), text);
    assertEquals(
        List.of("new1", "new2", "new3"),
        first.swarm("node", "ls", "--format={{.Hostname}}").ok().lines().sorted().toList());
    Matcher remedy =
        Pattern.compile(
                "swarm service update --constraint-rm '(.*)' --constraint-add '(.*)' bank_web")
            .matcher(text);
    assertTrue(remedy.find(), text);
    first
        .swarm(
            "service",
            "update",
            "-d",
            "--constraint-rm",
            remedy.group(1),
            "--constraint-add",
            remedy.group(2),
            "bank_web")
        .ok();
    swarm.awaitReplicas("bank_db", 1);
    swarm.awaitReplicas("bank_web", 1);
    Poller.await(
        "the site answers",
        SwarmDriver.LIMIT,
        () -> first.page(fresh.getLast(), 8080).strip().equals("bank"));
    assertEquals("2000000|t", sql(first, "select sum(balance), min(balance) < 100 from accounts"));
    assertEquals("1", sql(first, "table later"));
    assertEquals(metadata, inWeb(first, METADATA));

    lab.journal().step("backups continue only in a new repository");
    assertTrue(first.swarm("health").out().contains("BackupFailed"));
    BackupStore.swarm(first, "backup", "run").assertRejected("new repository");
    store.enableS3(first).assertRejected("new repository");
    assertEquals(2, first.swarm("backup", "ls", "bank_data").ok().lines().skip(1).count());
    store.enableSecondS3(first).ok();
    Poller.await(
        "the swarm is healthy", SwarmDriver.LIMIT, () -> first.swarm("health").succeeded());
    BackupStore.swarm(first, "backup", "run").ok();
    assertEquals(4, first.swarm("backup", "ls", "bank_data").ok().lines().skip(1).count());
    for (Host host : List.of(manager, old.getLast(), first)) {
      assertFalse(Files.readString(host.log("swarm")).contains(BackupStore.SECRET));
    }
  }

  private List<Host> hosts(String prefix) {
    List<Host> hosts = Stream.of(1, 2, 3).map(number -> lab.host(prefix + number)).toList();
    hosts.forEach(host -> host.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1"));
    return hosts;
  }

  private static void addImages(List<Host> hosts) {
    RealImages.postgres("postgres:15", hosts);
    RealImages.restic(hosts);
  }

  private static String sql(Host manager, String statement) {
    return manager
        .swarm("exec", "bank_db", "psql", "-U", "postgres", "-Atc", statement)
        .ok()
        .strip();
  }

  private static String inWeb(Host manager, String script) {
    return manager.swarm("exec", "bank_web", "sh", "-ec", script).ok();
  }
}
