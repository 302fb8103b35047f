package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.e2e.lab.UserShell;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tasks wait for a disk that is not mounted, and for a node that has their external volume. */
@NeedsHosts
@FullSuiteOnly
final class MissingStorageIT {
  private static final String ON_DISK =
      """
      == compose.yaml
      name: shop
      x-service: &service
        image: busybox
        init: true
        restart: always
        command: sleep 9999
        deploy: {update_config: {monitor: 10ms}}
      services:
        db: {<<: *service, volumes: ["DISK/db:/data"]}
        reader: {<<: *service, volumes: ["DISK:/data:ro"]}
        bound: {<<: *service, volumes: ["bound:/data"]}
      volumes:
        bound: {external: true}
      """;

  private static final String EXTERNAL =
      """
      == compose.yaml
      name: project
      services:
        web:
          image: busybox
          init: true
          command: sleep 9999
          volumes: ["share:/data:ro"]
          deploy: {replicas: 2, update_config: {monitor: 10ms}}
      volumes:
        share: {external: true}
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("missing-storage");
  private final Host manager = lab.host("manager0");
  private final Path project = manager.disk().resolve("app");
  private final UserShell shell = new UserShell(manager, project);

  @Test
  void tasksWaitAfterABootWithoutTheirDisk() throws IOException {
    Path disk = manager.disk().resolve("mnt");
    String mount = "mount -o loop ../disk.img " + disk;
    manager.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1");
    manager.engine().of(EngineKind.STOCK); // it sees the host's later mounts
    SwarmDriver swarm = SwarmSetup.start(manager);
    ComposeFixture.write(project, ON_DISK.replace("DISK", disk.toString()));
    shell.run("truncate -s 32M ../disk.img; mkfs.ext4 -q ../disk.img; mkdir " + disk).ok();
    shell.run(mount + "; cd " + disk + "; mkdir db bound; echo rows >db/file; sync -f db").ok();
    shell
        .run("docker volume create -o type=none -o o=bind -o device=%s/bound bound".formatted(disk))
        .ok();
    shell.run("swarm compose up --wait --pull=never").ok();

    lab.journal().step("each kind of mount waits");
    rebootWithoutTheDisk();
    for (Path path : List.of(disk, disk.resolve("db"), disk.resolve("bound"))) {
      awaitOutput("swarm health", "host path %s is no longer mounted at %s".formatted(path, disk));
    }
    assertEquals("", shell.run("ls " + disk).line());

    lab.journal().step("the tasks start when the disk is mounted");
    shell.run(mount).ok();
    List.of("shop_db", "shop_reader", "shop_bound").forEach(name -> swarm.awaitReplicas(name, 1));
    assertEquals("rows", manager.swarm("exec", "shop_db", "cat", "/data/file").line());

    lab.journal().step("the operator releases one path");
    rebootWithoutTheDisk();
    awaitOutput("swarm service ps --no-trunc shop_db", "waiting for the file system");
    shell.run("mkdir " + disk + "/db").ok(); // Docker Engine 20.10 does not create it
    shell.expect(0, "without its earlier file system", "swarm volume resolve " + disk + "/db");
    swarm.awaitReplicas("shop_db", 1);
    awaitOutput("swarm health", "host path %s/bound is no longer mounted".formatted(disk));
    shell.expect(1, "nothing to resolve", "swarm volume resolve " + disk + "/db");
  }

  @Test
  void externalVolumeIsNeverCreated() throws IOException {
    Host worker = lab.host("worker0");
    List.of(manager, worker)
        .forEach(host -> host.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1"));
    SwarmDriver swarm = SwarmSetup.start(manager, worker);
    ComposeFixture.write(project, EXTERNAL);

    lab.journal().step("the stacks of both clients wait");
    shell.run("sed 's/^name:.*/version: \"3.8\"/' compose.yaml >stack.yaml").ok();
    shell.run("swarm stack deploy --detach --resolve-image=never -c stack.yaml stack").ok();
    manager
        .daemon()
        .docker("stack", "deploy", "--resolve-image=never", "-c", project + "/stack.yaml", "docker")
        .ok();
    awaitOutput("swarm health", "lacks external volume share");

    lab.journal().step("all tasks go to the node that has the volume");
    worker
        .docker(
            "volume",
            "create",
            "-o",
            "type=none",
            "-o",
            "o=bind",
            "-o",
            "device=" + project,
            "share")
        .ok();
    shell.run("swarm compose up --wait --pull=never").ok();
    for (String service : List.of("stack_web", "docker_web", "project_web")) {
      swarm.awaitReplicas(service, 2);
      assertEquals(2, swarm.count(service, worker));
    }
    assertEquals("", manager.docker("volume", "ls", "-q").line());
  }

  private void rebootWithoutTheDisk() {
    manager.powerOff();
    manager.powerOn();
    manager.engine().start();
    manager.daemon().start();
  }

  private void awaitOutput(String script, String text) {
    Poller.await(
        script + " says " + text, SwarmDriver.LIMIT, () -> shell.run(script).out().contains(text));
  }
}
