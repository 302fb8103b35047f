package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.ImageStore;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.e2e.lab.UserShell;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** No prune of the engine deletes the data of a service that has no container. */
@NeedsHosts
@FullSuiteOnly
final class VolumePruneIT {
  private static final String SHOP =
      """
      == compose.yaml
      services:
        db:
          image: busybox
          init: true
          command: sh -c 'echo row >>/data/rows; exec sleep 999'
          volumes: [data:/data]
          deploy: {update_config: {monitor: 200ms}}
      volumes: {data: {}}
      """;

  /** Before API version 1.42, a prune includes the named volumes. */
  private static final String PRUNE =
      """
      docker volume create unused
      DOCKER_API_VERSION=1.41 docker volume prune -f
      DOCKER_API_VERSION=1.41 docker system prune -f --volumes
      """;

  private static final String HOLDERS =
      "docker ps -a --filter name=swarm-volume-holder --format '{{.State}}'";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("volume-prune");
  private final Host node = lab.host("manager0");
  private final UserShell shell = new UserShell(node, node.disk().resolve("shop"));

  @Test
  void engine20KeepsTheData() throws IOException {
    node.engine().of(EngineKind.STOCK);
    pruneAndRelease();
  }

  @Test
  void newerEngineKeepsTheData() throws IOException {
    node.engine().of(EngineKind.NEWER).with(ImageStore.CONTAINERD);
    pruneAndRelease();
  }

  private void pruneAndRelease() throws IOException {
    node.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1");
    SwarmSetup.start(node);
    ComposeFixture.write(shell.directory(), SHOP);
    shell.run("swarm update --task-history-limit 0; swarm compose up --wait").ok();

    lab.journal().step("the holder returns after a stop and after a removal");
    awaitHolder("running");
    shell.run("docker stop $(docker ps -q --filter name=swarm-volume-holder)").ok();
    awaitHolder("running");
    shell.run("docker rm -f $(docker ps -q --filter name=swarm-volume-holder)").ok();
    awaitHolder("running");

    lab.journal().step("the host of a running project boots without the daemon");
    pruneAfterBootWithoutDaemon("shop_data");
    shell.run("swarm compose up --wait").ok();

    lab.journal().step("a stopped project");
    shell.run("swarm compose exec -T db touch /data/mark").ok();
    shell.run("swarm compose stop -t0\n" + PRUNE).ok();
    assertEquals("shop_data", volumes());
    shell.run("swarm compose start; swarm compose exec -T db cat /data/mark").ok();

    lab.journal().step("an anonymous volume of a service without replicas");
    shell
        .run(
            """
            swarm service create -d --name cache --init --no-resolve-image --mount target=/data \
              busybox sh -c 'echo row >/data/rows; exec sleep 999'
            """)
        .ok();
    Poller.await(
        "the volume is kept",
        SwarmDriver.LIMIT,
        () -> shell.run("swarm volume ls").ok().contains("cache"));
    String both = volumes();
    shell.run("swarm compose stop -t0; swarm service scale cache=0\n" + PRUNE).ok();
    assertEquals(both, volumes());

    lab.journal().step("the engine of a stopped project restarts without the daemon");
    pruneAfterBootWithoutDaemon(both);

    lab.journal().step("a prune deletes the anonymous volume of a removed service");
    shell.run("swarm service rm cache").ok();
    Poller.await(
        "the anonymous volume is gone",
        SwarmDriver.LIMIT,
        () -> shell.run(PRUNE).succeeded() && volumes().equals("shop_data"));

    lab.journal().step("Swarm's own commands delete held volumes");
    shell.run("swarm volume export -o data.tar shop_data; swarm volume rm --force shop_data").ok();
    assertEquals("", volumes());

    lab.journal().step("a volume that no task has mounted");
    shell.run("swarm volume import --node manager0 shop_data data.tar").ok();
    awaitHolder("running");
    shell.run(PRUNE).ok();
    assertEquals("shop_data", volumes());

    lab.journal().step("down and leave remove the holder");
    shell.run("swarm compose down --volumes --yes").ok();
    assertEquals("", volumes());
    assertNoHolder();
    shell.run("swarm compose up --wait; swarm compose stop -t0").ok();
    awaitHolder("running");
    shell.run("swarm leave --force").ok();
    assertNoHolder();
    assertEquals("shop_data", volumes());
  }

  private void pruneAfterBootWithoutDaemon(String expectedVolumes) {
    node.daemon().stop();
    node.powerOff();
    node.powerOn();
    node.engine().start();
    awaitHolder("running");
    shell.run(PRUNE).ok();
    assertEquals(expectedVolumes, volumes());
    node.daemon().start();
    SwarmDriver.of(node).awaitReady(node);
  }

  private String volumes() {
    return shell.run("docker volume ls -q").ok().strip();
  }

  private void awaitHolder(String state) {
    Poller.await(
        "the holder is " + state,
        SwarmDriver.LIMIT,
        () -> shell.run(HOLDERS).ok().strip().equals(state));
  }

  private void assertNoHolder() {
    assertEquals("", shell.run(HOLDERS + "; docker images -q swarm-volume-holder").ok());
  }
}
