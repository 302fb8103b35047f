package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.DisposableDebian;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.PreviousVersion;
import dev.swarm.cli.e2e.lab.RentedMachines;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.worker.api.SwarmVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code swarm upgrade} from the portable client, while a project serves requests. */
@NeedsHosts
@FullSuiteOnly
@Tag("alone")
final class UpgradeCommandIT {
  private static final Duration LIMIT = Duration.ofMinutes(6);
  private static final String OLD = PreviousVersion.NUMBER;
  private static final String NEW = SwarmVersion.CURRENT;
  private static final String UPGRADE = "swarm upgrade --timeout 2m --archive ";
  private static final String RESTORED = "the host runs its previous version again";

  private static final String PROJECT =
      """
      swarm update --dispatcher-heartbeat 8s
      mkdir /shop; cd /shop
      cat >compose.yaml <<END
      services:
        web:
          image: 127.0.0.1:5000/base
          command: [busybox, sh, -c, 'echo ok >/index.html; exec busybox httpd -f -h /']
          ports: ['8080:80']
          deploy: {replicas: 3}
        db:
          image: 127.0.0.1:5000/base
          command: [busybox, sh, -c, 'echo row >>/data/rows; exec busybox sleep 9999']
          volumes: ['data:/data']
      volumes: {data: {}}
      END
      swarm compose up -d --wait
      """;

  private static final String REQUESTS =
      """
      for n in 1 2 3; do
        timeout 20 busybox wget -q -O - http://203.0.113.$n:8080/ || echo "node$n failed at $(date)"
      done
      """;

  /** Makes a launcher that passes the checks of staging, but whose daemon exits. */
  private static final String BREAK =
      "sed -i '1a [ \"$*\" != daemon ] || { echo broken build; exit 1; }' ";

  private final Path records =
      Path.of(System.getProperty("swarm.e2e.records", "target/e2e")).resolve("upgrade-command");
  private final ScenarioLog log = ScenarioLog.of("upgrade-command", records);

  @TempDir Path scratch;
  @AutoClose private RentedMachines machines;
  private List<String> containers = List.of();

  /** A command that runs on the laptop. */
  private record Client(Process process, Path file) {
    String output() throws IOException {
      return Files.readString(file);
    }

    Client awaitOutput(String text) throws IOException {
      Poller.await(text, LIMIT, () -> !process.isAlive() || output().contains(text));
      assertContains(text, output());
      return this;
    }

    String awaitExit(int code) throws IOException {
      Poller.await("the client exits", LIMIT, () -> !process.isAlive());
      assertEquals(code, process.exitValue(), output());
      return output();
    }

    void kill() {
      RentedMachines.kill(process);
    }
  }

  @BeforeEach
  void boot() throws IOException {
    machines = RentedMachines.boot(log, 3);
    Files.copy(
        PreviousVersion.file(".tar.gz", scratch), machines.laptop().file("/root/old.tar.gz"));
  }

  @AfterEach
  void saveDaemonLogs() throws IOException {
    for (int number = 1; machines != null && number <= 3; number++) {
      String logs = "journalctl -u swarm; cat /var/log/swarm.log /run/swarm-upgrade.log";
      Files.writeString(
          Files.createTempFile(records, "node" + number + "-", ".log"),
          machines.on(number, logs).out());
    }
  }

  @Test
  void brokenArchivesAndKilledClientsFailNoRequestAndRestartNoContainer() throws IOException {
    start("swarm setup prod --yes --archive old.tar.gz " + urls(1, 2, 3)).awaitExit(0);
    Client requests = deployAndSendRequests();
    String level = level();

    log.step("a daemon exits after its node has returned");
    machines.on(1, "echo mine >/opt/swarm/bin/backup.sh").ok();
    Client watching = start(UPGRADE + "swarm.tar.gz").awaitOutput(" runs " + NEW + ".");
    for (int number = 1; number <= 3; number++) {
      machines
          .on(
              number,
              "cd /opt/.swarm-upgrade; [ ! -e returned ] || systemctl --no-block restart swarm")
          .ok();
    }
    assertContains("the new daemon exited on node", watching.awaitExit(1));
    assertHealthyAt(OLD);

    log.step("broken archives");
    start(
            "head -c 9M swarm.tar.gz >short.tar.gz; mkdir broken; cd broken; tar -xzf"
                + " ../swarm.tar.gz; "
                + BREAK
                + "*/bin/swarm; tar -c -I 'gzip -1' -f ../broken.tar.gz *")
        .awaitExit(0);
    assertContains("truncated", start(UPGRADE + "short.tar.gz").awaitExit(1));
    assertContains(RESTORED, start(UPGRADE + "broken.tar.gz").awaitExit(1));
    assertHealthyAt(OLD);

    log.step("the client is killed in each phase");
    String upgrade = UPGRADE + "swarm.tar.gz";
    start(upgrade).awaitOutput("Checking").kill();
    killWhen(start(upgrade).awaitOutput("Staging"), "ls /opt/.swarm-upgrade/upload.*");
    killWhen(start(upgrade).awaitOutput("Restarting"), "! systemctl is-active swarm");
    assertCompletedSwapIsNotRevertedByHand();
    start(upgrade).awaitOutput(" runs " + NEW + ".").kill();
    assertContains("but others run " + NEW, start("swarm upgrade --finish").awaitExit(1));

    log.step("two clients");
    Client first = start(upgrade).awaitOutput("Restarting");
    assertContains("All nodes run " + NEW + ".", start(upgrade).awaitExit(0));
    first.kill();
    assertHealthyAt(NEW);
    assertFalse(start(upgrade).awaitExit(0).contains("Restarting"));
    assertEquals(level, level());

    log.step("finish");
    assertEquals("mine", machines.on(1, "cat /opt/swarm/bin/backup.sh").line());
    assertContains("swarm upgrade --finish", machines.on(1, "swarm health").ok());
    start("swarm upgrade --finish").awaitExit(0);
    Poller.await("the newest level", LIMIT, () -> level().equals("" + FeatureLevel.known()));
    assertFalse(machines.on(1, "swarm health").ok().contains("--finish"));
    assertContains("unable to read", start(UPGRADE + "old.tar.gz").awaitExit(1));
    assertUndisturbed(requests);
  }

  @Test
  void soleAutolockedManagerAndAllLayoutsReturnToTheOldVersion() throws IOException {
    installByHand();
    Client requests = deployAndSendRequests();
    String level = level();
    machines
        .on(1, "swarm update --feature-level " + level + "; echo '# mine' >>/etc/swarm/daemon.yaml")
        .ok();
    String upgrade = UPGRADE + "swarm.tar.gz " + urls(2, 3);

    log.step("refusals");
    assertContains("with a .deb file", start(upgrade).awaitExit(1));
    machines
        .on(2, "mkdir -p /opt/.swarm-upgrade; mount -t tmpfs -o size=9m tmpfs /opt/.swarm-upgrade")
        .ok();
    assertContains("MiB free", start(upgrade + " --skip node1").awaitExit(1));
    machines
        .on(
            2,
            "umount /opt/.swarm-upgrade; mkdir -p /etc/swarm; echo 'typo: 1'"
                + " >/etc/swarm/daemon.yaml")
        .ok();
    assertContains("typo", start(upgrade + " --skip node1").awaitExit(1));
    machines.on(2, "rm /etc/swarm/daemon.yaml").ok();

    log.step("a broken package, and then an intact one");
    start(
            "dpkg-deb -R swarm.deb broken; "
                + BREAK
                + "broken/usr/lib/swarm/bin/swarm; dpkg-deb -Zgzip -z1 -b broken")
        .awaitExit(0);
    assertContains(RESTORED, start(upgrade + " --archive broken.deb").awaitExit(1));
    start(upgrade + " --archive swarm.deb").awaitExit(0);
    assertHealthyAt(NEW);
    assertContains("/opt/swarm-" + NEW, machines.on(2, "readlink /usr/bin/swarm").ok());
    assertEquals(containers, containers());

    log.step("the old version reads what the new version has written");
    start("cd /shop; sed -i s/8080/8081/ compose.yaml; swarm compose -p later up -d --wait")
        .awaitExit(0);
    containers = containers();
    start(UPGRADE + "old.tar.gz --archive old.deb " + urls(2, 3)).awaitExit(0);
    assertHealthyAt(OLD);
    assertEquals("row", machines.onLaptop("swarm exec later_db busybox cat /data/rows").line());
    assertContains(
        "Your own pin limits the feature level to " + level,
        start("swarm upgrade --finish").awaitExit(0));
    machines
        .on(1, "grep mine /etc/swarm/daemon.yaml; dpkg -s swarm | grep 'Version: 1:" + OLD + "'")
        .ok();
    machines.on(2, "grep mine /etc/systemd/system/swarm.service").ok();
    machines.on(3, "ls /opt/swarm/mine").ok();
    assertUndisturbed(requests);
  }

  /** The manager has the package. One worker has an edited unit, and the other no systemd. */
  private void installByHand() throws IOException {
    DisposableDebian laptop = machines.laptop();
    Files.copy(PreviousVersion.current(".deb"), laptop.file("/root/swarm.deb"));
    Files.copy(PreviousVersion.file(".deb", scratch), laptop.file("/root/old.deb"));
    Files.copy(laptop.file("/root/old.deb"), machines.machine(1).file("/old.deb"));
    Files.copy(laptop.file("/root/old.tar.gz"), machines.machine(2).file("/old.tar.gz"));
    machines
        .on(
            1,
            """
            rm -f /usr/sbin/policy-rc.d; dpkg -i /old.deb; rm /old.deb
            swarm init --autolock --advertise-addr 10.0.0.1
            """)
        .ok();
    machines
        .on(
            2,
            """
            tar -xzf /old.tar.gz -C /opt; ln -s /opt/swarm-*/bin/swarm /usr/bin
            cp /opt/swarm-*/systemd/* /etc/systemd/system; echo '# mine' >>/etc/systemd/system/swarm.service
            systemctl enable --now swarm.socket swarm.service
            """)
        .ok();
    String token = machines.on(1, "swarm join-token -q worker").line();
    machines.on(2, "swarm join --token " + token + " 10.0.0.1").ok();
    Files.copy(laptop.file("/root/old.tar.gz"), machines.machine(3).file("/old.tar.gz"));
    machines
        .on(
            3,
            """
            mkdir -p /etc/docker; echo '{"exec-opts":["native.cgroupdriver=cgroupfs"]}' >/etc/docker/daemon.json
            systemctl reset-failed; systemctl restart docker.service
            rm -r /run/systemd/system; mkdir /opt/swarm; touch /opt/swarm/mine
            tar -xzf /old.tar.gz --strip-components=1 -C /opt/swarm; ln -s /opt/swarm/bin/swarm /usr/bin
            setsid swarm daemon >/var/log/swarm.log 2>&1 </dev/null &
            """)
        .ok();
    Poller.await("the daemon answers", LIMIT, () -> machines.on(3, "swarm version").succeeded());
    machines.on(3, "swarm join --token " + token + " 10.0.0.1").ok();
    start("swarm context create prod --host " + urls(1) + "; swarm context use prod").awaitExit(0);
  }

  private Client deployAndSendRequests() throws IOException {
    for (int number = 1; number <= 3; number++) {
      machines.on(number, "docker tag base 127.0.0.1:5000/base").ok();
    }
    start(PROJECT).awaitExit(0);
    Poller.await(
        "all nodes serve", LIMIT, () -> machines.onLaptop(REQUESTS).out().equals("ok\n".repeat(3)));
    containers = containers();
    assertEquals(4, containers.size(), containers::toString);
    return start("while sleep 0.2; do " + REQUESTS + " done");
  }

  private void assertUndisturbed(Client requests) throws IOException {
    assertTrue(requests.process().isAlive());
    List<String> answers = requests.output().lines().toList();
    log.step(answers.size() + " requests");
    assertEquals(List.of("ok"), answers.stream().distinct().toList());
    assertEquals(containers, containers());
  }

  private void assertHealthyAt(String version) {
    Poller.await(
        "the swarm is healthy",
        SwarmDriver.LIMIT,
        () -> machines.on(1, "swarm health").succeeded());
    assertEquals(
        (version + "\n").repeat(3),
        machines.on(1, "swarm node inspect -f {{.Description.Program}} node1 node2 node3").ok());
  }

  private List<String> containers() {
    String list =
        "docker ps -q -f label=com.docker.swarm.task.id | xargs -r docker inspect -f '{{.Name}}"
            + " {{.State.StartedAt}}'";
    return IntStream.of(1, 2, 3)
        .boxed()
        .flatMap(number -> machines.on(number, list).ok().lines())
        .sorted()
        .toList();
  }

  private String level() {
    return machines.on(1, "swarm info -f {{.Swarm.Cluster.FeatureLevel}}").line();
  }

  private void assertCompletedSwapIsNotRevertedByHand() {
    String refusal =
        "cd /opt/.swarm-upgrade; test -e returned; sh $PWD/swap.sh revert | grep 'revert --force'";
    Poller.await(
        "the refusal of a revert",
        LIMIT,
        () -> IntStream.of(1, 2, 3).anyMatch(number -> machines.on(number, refusal).succeeded()));
  }

  private void killWhen(Client client, String condition) {
    Poller.await(
        condition,
        SwarmDriver.LIMIT,
        () -> IntStream.of(1, 2, 3).anyMatch(number -> machines.on(number, condition).succeeded()));
    client.kill();
  }

  private Client start(String script) throws IOException {
    Path output = Files.createTempFile(records, "client", ".log");
    log.step(output.getFileName() + ": " + script);
    return new Client(machines.startOnLaptop("cd /root; " + script, output), output);
  }

  private static String urls(int... numbers) {
    return String.join(" ", IntStream.of(numbers).mapToObj(RentedMachines::url).toList());
  }

  private static void assertContains(String expected, String output) {
    assertTrue(output.contains(expected), () -> "no \"" + expected + "\" in:\n" + output);
  }
}
