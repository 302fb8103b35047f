package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.RentedMachines.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.PreviousVersion;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.RentedMachines;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.worker.api.SwarmVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three managers that the previous version gave a project, a plain stack with a volume, a
 * domain and backups.
 */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Tag("alone")
final class ProductionUpgradeIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static final String SETUP =
      """
      cd /root; mkdir old; tar -xzf old.tar.gz --strip-components=1 -C old
      old/bin/swarm setup prod --yes --archive old.tar.gz %s %s %s
      """
          .formatted(url(1), url(2), url(3));

  private static final String WITH_OLD_CLIENT = "PATH=/root/old/bin:$PATH\n";

  private static final String PROJECT =
      """
      swarm update --dispatcher-heartbeat 8s
      echo '203.0.113.1 shop.example.com' >>/etc/hosts
      swarm proxy enable --acme-directory https://127.0.0.1:1/directory
      swarm secret create chain /root/chain.pem; swarm secret create key /root/key.pem
      swarm proxy certificate shop.example.com chain key
      mkdir -p /shop/site; cd /shop; echo welcome >site/index.html; echo secret >password
      cat >compose.yaml <<END
      services:
        web:
          image: 127.0.0.1:5000/base
          command: [busybox, httpd, -f, -h, /site]
          volumes: ['./site:/site:ro']
          labels: {dev.swarm.domain: 'shop.example.com:80'}
          deploy: {replicas: 3}
        db:
          image: 127.0.0.1:5000/base
          command: [busybox, sleep, '9999']
          init: true
          secrets: [password]
          volumes: ['data:/data']
      secrets: {password: {file: password}}
      volumes: {data: {}}
      END
      swarm compose up -d --wait
      """;

  private static final String STACK =
      """
      cat >/root/notes.yml <<END
      services:
        db:
          image: 127.0.0.1:5000/base
          command: [busybox, sleep, '9999']
          init: true
          volumes: ['data:/data']
      volumes: {data: {}}
      END
      swarm stack deploy --detach=false -c /root/notes.yml notes
      """;

  /** The services that write a volume, in the project and in the stack. */
  private static final List<String> DATABASES = List.of("shop_db", "notes_db");

  private static final String SITE =
      "timeout 20 busybox wget -q --no-check-certificate -O - https://shop.example.com/";

  private final ScenarioLog log =
      ScenarioLog.of(
          "production-upgrade",
          Path.of(System.getProperty("swarm.e2e.records", "target/e2e"))
              .resolve("production-upgrade"));
  @AutoClose private RentedMachines machines;
  @TempDir Path scratch;

  @BeforeEach
  void boot() throws IOException {
    machines = RentedMachines.boot(log, 3);
    Files.copy(
        PreviousVersion.file(".tar.gz", scratch), machines.laptop().file("/root/old.tar.gz"));
    RealImages.restic(machines.engines(scratch, 1, 2, 3));
    RealImages.caddy(machines.engines(scratch, 1, 2, 3));
    for (int number = 1; number <= 3; number++) {
      machines.on(number, "docker tag base 127.0.0.1:5000/base").ok();
    }
    createCertificate();
  }

  @Test
  void noFileIsLostNoTaskRestartsAndAnEarlierBackupRestores() {
    machines.onLaptop(SETUP).ok();
    machines.onLaptop(WITH_OLD_CLIENT + PROJECT + STACK).ok();
    awaitSite();
    writeFiles("saved");
    String saved = files();
    machines.onLaptop(WITH_OLD_CLIENT + RentedMachines.ENABLE_BACKUPS).ok();
    Instant afterBackup = Instant.now();
    writeFiles("later");
    String all = files();
    List<String> containers = containers();
    assertEquals(5, containers.size(), containers::toString);

    log.step("upgrade and finish");
    machines.onLaptop("swarm upgrade --timeout 2m --archive " + RentedMachines.ARCHIVE).ok();
    machines.onLaptop("swarm upgrade --finish").ok();
    assertEquals(
        (SwarmVersion.CURRENT + "\n").repeat(3),
        machines.onLaptop("swarm node inspect -f {{.Description.Program}} node1 node2 node3").ok());
    Poller.await("the newest level", LIMIT, () -> level() == FeatureLevel.known());
    Poller.await(
        "the swarm is healthy", LIMIT, () -> machines.onLaptop("swarm health").succeeded());
    awaitSite();

    log.step("the new version deploys the unchanged files, and makes a backup");
    machines.onLaptop(STACK + "cd /shop; swarm compose up -d --wait; swarm backup run").ok();
    assertEquals(all, files());
    assertEquals(containers, containers());

    log.step("restore the previous version's backup");
    machines.onLaptop("swarm volume restore shop_data --at " + afterBackup).ok();
    machines.onLaptop("swarm volume restore notes_data --at " + afterBackup).ok();
    for (String database : DATABASES) {
      Poller.await(
          database + " runs",
          LIMIT,
          () -> machines.onLaptop("swarm exec " + database + " busybox true").succeeded());
    }
    assertEquals(saved, files());
  }

  private void createCertificate() {
    ExternalCommands.run(
            List.of(
                "openssl",
                "req",
                "-x509",
                "-newkey=rsa:2048",
                "-nodes",
                "-days=90",
                "-subj=/CN=shop.example.com",
                "-addext=subjectAltName=DNS:shop.example.com",
                "-keyout=" + machines.laptop().file("/root/key.pem"),
                "-out=" + machines.laptop().file("/root/chain.pem")))
        .ok();
  }

  private void awaitSite() {
    Poller.await(
        "the site is served", LIMIT, () -> machines.onLaptop(SITE).out().equals("welcome\n"));
  }

  private void writeFiles(String prefix) {
    String script =
        "for n in $(busybox seq 50); do busybox head -c 9999 /dev/urandom >/data/%s$n; done"
            .formatted(prefix);
    for (String database : DATABASES) {
      exec(database, script);
    }
  }

  private String files() {
    StringBuilder all = new StringBuilder(exec("shop_db", "busybox cat /run/secrets/password"));
    for (String database : DATABASES) {
      String sums = exec(database, "busybox sha256sum /data/*");
      assertTrue(sums.contains("/data/saved50"), sums);
      all.append(sums);
    }
    return all.toString();
  }

  private String exec(String service, String script) {
    return machines.onLaptop("swarm exec " + service + " busybox sh -ec '" + script + "'").ok();
  }

  private List<String> containers() {
    String list =
        "docker ps -q -f name=^shop_ -f name=^notes_"
            + " | xargs -r docker inspect -f '{{.Name}} {{.State.StartedAt}}'";
    return IntStream.of(1, 2, 3)
        .boxed()
        .flatMap(number -> machines.on(number, list).ok().lines())
        .sorted()
        .toList();
  }

  private int level() {
    return Integer.parseInt(
        machines.onLaptop("swarm info -f {{.Swarm.Cluster.FeatureLevel}}").line());
  }
}
