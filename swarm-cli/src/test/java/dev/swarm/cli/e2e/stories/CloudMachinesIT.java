package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.DisposableDebian;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Uses two machines that are set up like cloud images: systemd, BuildKit, no root login, and an
 * account with passwordless sudo whose start-up file prints text.
 */
@NeedsHosts
@FullSuiteOnly
final class CloudMachinesIT {
  private static final String ALLOW_SUDO =
      "echo 'admin ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/admin";
  private static final String NODES =
      "swarm node ls --format '{{.Hostname}} {{.Status}} {{.Availability}}' -f role=manager";

  private static final String SET_UP =
      """
      hostname $NAME; echo "127.0.0.1 localhost $NAME" >/etc/hosts
      useradd -m -s /bin/bash admin; mkdir -p /home/admin/.ssh /root/.ssh
      echo 'echo failed to load a plugin; printf Welcome' >/home/admin/.bashrc
      echo 'StrictHostKeyChecking accept-new' >/root/.ssh/config
      ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
      systemctl restart docker.service
      tar -c -C /usr bin/busybox | docker import - base
      """;

  private static final String PROJECT =
      """
      mkdir /shop; cd /shop
      printf 'FROM base\\nCOPY data /\\nCOPY version /\\n' >Dockerfile
      cat >compose.yaml <<END
      services:
        web:
          build: .
          command: busybox sleep 1000
          stop_signal: KILL
          deploy: {mode: global, update_config: {parallelism: 0, monitor: 1s}}
      END
      """;

  private final ScenarioLog log =
      ScenarioLog.of(
          "cloud", Path.of(System.getProperty("swarm.e2e.records", "target/e2e")).resolve("cloud"));
  @AutoClose private DisposableDebian one;
  @AutoClose private DisposableDebian two;

  @BeforeEach
  void boot() throws IOException {
    one = DisposableDebian.bootCloudImage(log);
    two = DisposableDebian.bootCloudImage(log);
    one.connect("10.89.0.1", two, "10.89.0.2");
    // Only this store keeps a build's attestations.
    sh(one, "mkdir -p /etc/docker").ok();
    Files.writeString(
        one.file("/etc/docker/daemon.json"), "{\"features\":{\"containerd-snapshotter\":true}}");
    sh(one, "NAME=one\n" + SET_UP).ok();
    sh(two, "NAME=two\n" + SET_UP).ok();
    Files.copy(one.file("/root/.ssh/id_ed25519.pub"), two.file("/home/admin/.ssh/authorized_keys"));
    Path home = DaemonProcess.program().resolve("../..").normalize();
    ExternalCommands.run(List.of("cp", "-a", home.toString(), one.file("/opt/swarm").toString()))
        .ok();
    sh(
            one,
            """
            ln -s /opt/swarm/bin/swarm /usr/bin; cp /opt/swarm/systemd/* /etc/systemd/system
            systemctl enable --now swarm.socket swarm.service
            """)
        .ok();
  }

  @Test
  void adoptionAndItsRevertNeedOnlySudo() {
    sh(one, "docker swarm init --advertise-addr 10.89.0.1").ok();
    String token = sh(one, "docker swarm join-token -q manager").line();
    sh(two, "docker swarm join --token " + token + " 10.89.0.1").ok();
    sh(
            one,
            "docker service create -q --name web --replicas 2 --stop-signal KILL --no-resolve-image"
                + " base busybox sleep 1000")
        .ok();

    log.step("adopt");
    String adopt = "swarm adopt --cluster --ssh-user admin --yes";
    CommandResult refused = sh(one, adopt);
    assertFalse(refused.succeeded());
    assertTrue((refused.out() + refused.err()).contains("passwordless sudo"), refused::toString);
    sh(two, ALLOW_SUDO).ok();
    sh(one, adopt).ok();
    assertEquals("one Ready Active\ntwo Ready Active\n", sh(two, NODES).ok());
    assertEquals("2/2", sh(two, "swarm service ls --format {{.Replicas}}").line());
    assertEquals("enabled", sh(two, "systemctl is-enabled swarm.service").line());

    log.step("revert");
    sh(one, adopt + " --revert").ok();
    assertEquals("true", sh(two, "docker info --format {{.Swarm.ControlAvailable}}").line());
  }

  @Test
  void aNodeIsAddedAndMaintainedAndGetsBuildKitImagesOverSsh() {
    sh(two, ALLOW_SUDO).ok();
    sh(one, "swarm init --advertise-addr 10.89.0.1 --dispatcher-heartbeat 8s").ok();
    sh(one, "swarm node add ssh://admin@10.89.0.2").ok();

    log.step("maintain");
    String maintain =
        "swarm node maintain two --ssh-user admin --monitor 1s --run 'echo $SWARM_NODE_HOSTNAME as"
            + " $(id -un)'";
    assertTrue(sh(one, maintain).ok().contains("two as admin"));
    assertTrue(sh(one, maintain + " --sudo").ok().contains("two as root"));
    readmitWithAStandInClient();
    sh(one, "swarm node promote two").ok();
    Poller.await("two is a manager", SwarmDriver.LIMIT, () -> sh(two, NODES).succeeded());

    sh(one, PROJECT).ok();
    // The client exports a small image whole, and a large image layer by layer.
    for (String size : List.of("1M", "31M")) {
      log.step("build and push an image of " + size);
      sh(one, "head -c " + size + " /dev/urandom >/shop/data; echo " + size + " >/shop/version")
          .ok();
      assertTrue(up().contains("exporting attestation manifest"));
      String task = sh(two, "docker ps -q").line();
      assertEquals(size, sh(two, "docker exec " + task + " busybox cat /version").line());
      // Each build has a new attestation, and therefore a new ID.
      assertFalse(up().contains(": Pushed"));
      assertEquals(task, sh(two, "docker ps -q").line());
    }
    // Only the small image is saved, and not again after its unchanged build.
    assertEquals(
        1,
        sh(one, "docker events --since=10m --until=-1s --filter=event=save").ok().lines().count());
  }

  /** The node's certificate is valid, so a real client would have nothing to do. */
  private void readmitWithAStandInClient() {
    log.step("readmit");
    sh(
            two,
"""
systemctl kill --kill-whom=main --signal=KILL swarm.service; systemctl stop swarm.socket
rm /usr/bin/swarm; printf '#!/bin/sh\\necho $1 as $(id -un)' >/usr/bin/swarm; chmod +x /usr/bin/swarm
""")
        .ok();
    Poller.await(
        "the node is Down, and root rejoins it",
        SwarmDriver.LIMIT,
        () ->
            sh(one, "swarm node readmit --ssh --ssh-user admin two")
                .out()
                .contains("join as root"));
    assertFalse(sh(two, "journalctl -t sudo").ok().contains("--token"));
    sh(two, "ln -sf /opt/swarm/bin/swarm /usr/bin; systemctl start swarm.service").ok();
    Poller.await(
        "the node is Ready",
        SwarmDriver.LIMIT,
        () -> !sh(one, "swarm node ls").ok().contains("Down"));
  }

  private String up() {
    return sh(one, "cd /shop; swarm -H ssh://admin@10.89.0.2 compose up --verbose 2>&1").ok();
  }

  private static CommandResult sh(DisposableDebian machine, String script) {
    return machine.run("env", "-i", "HOME=/root", "PATH=/usr/sbin:/usr/bin", "sh", "-ec", script);
  }
}
