package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.ImageStore;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.e2e.lab.UserShell;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Keeps an adopted project safe from old scripts, and from a team's other checkouts. */
@NeedsHosts
@NeedsDockerCompose
@FullSuiteOnly
final class ComposeHabitsIT {
  private static final String SHOP =
      """
      == compose.yaml
      x-base: &base
        image: busybox
        init: true
        command: sleep 999
        deploy: {update_config: {monitor: 200ms}}
      services:
        db:
          <<: *base
          volumes: [./data:/data, "./certs:/certs:ro", "./key:/key:ro", "./conf:/conf:ro"]
          healthcheck: {test: "${CHECK:-true}", interval: 1s, retries: 1}
          ports: ["8080:80"]
        agent: {<<: *base, network_mode: host}
        hook: {<<: *base, container_name: hook, extra_hosts: ["server:host-gateway"]}
      == .gitignore
      /data
      /key
      *.pem
      == key
      live
      == certs/README
      == certs/site.pem
      certificate
      == conf
      one
      """;

  /** A prune also removes the tag, which no registry can restore here. */
  private static final String PRUNE =
      "image=$(docker images -q busybox:latest); docker system prune -af; docker tag $image"
          + " busybox";

  private static final String HELD = "docker ps -a --filter status=created --format '{{.Names}}'";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("compose-habits");
  private final Host node = lab.host("manager0");
  private final Host other = lab.host("worker0");
  private final UserShell server = new UserShell(node, node.disk().resolve("shop"));
  private final UserShell teammate = new UserShell(node, node.disk().resolve("clone/shop"));

  @ParameterizedTest
  @EnumSource(names = {"STOCK", "NEWER"})
  void dockerComposeCannotStartADeployedProject(EngineKind engine) throws IOException {
    node.engine().of(engine);
    start();

    lab.journal().step("an unhealthy container is refused before anything stops");
    server.run("CHECK=curl docker-compose up -d").ok();
    String container = server.run("docker-compose ps -q db").ok();
    server.expect(1, "curl: not found", "CHECK=curl swarm compose up --adopt --yes");
    assertEquals(container, server.run("docker-compose ps -q db").ok());

    lab.journal().step("services that use the machine stay on it");
    server.expect(
        0,
        "agent: runs on node manager0",
        "docker-compose up -d --wait; swarm compose up --adopt --yes");
    assertEquals("manager0", server.run("swarm compose ps --format '{{.Node}}' | sort -u").line());
    server.expect(
        0, "8080->80/tcp healthy", "swarm compose ps --format '{{.Ports}} {{.Health}}' db");

    assertBlocked();
    for (String habit : List.of(PRUNE, "docker-compose down --remove-orphans")) {
      server.run(habit).ok();
      assertBlocked();
    }
    server.expect(0, "db: unchanged", "swarm compose up");

    lab.journal().step("health names another writer");
    server.run("docker run -d --init --name stray -v $PWD/data:/data busybox sleep 999").ok();
    Poller.await(
        "health names the container",
        SwarmDriver.LIMIT,
        () -> node.swarm("health").out().contains("container stray can write host path"));
    server.run("docker rm -f stray").ok();

    lab.journal().step("eject and down lift the block");
    server.run("swarm compose eject --yes; docker-compose up -d --wait").ok();
    assertEquals("", server.run(HELD).ok());
    server.run("swarm compose up --adopt --yes; swarm compose down; docker-compose up -d").ok();
    assertFalse(server.run("docker images").ok().contains("use-swarm-compose"));
  }

  private void assertBlocked() {
    Poller.await(
        "the names are held",
        SwarmDriver.LIMIT,
        () -> server.run(HELD).ok().contains("use-swarm-compose-instead"));
    server.expect(1, "use-swarm-compose-instead", "docker-compose up -d");
    assertEquals(3, server.run("docker ps -q").ok().lines().count());
  }

  @Test
  void noCheckoutUndoesAnothersFilesByAccident() throws IOException {
    start();
    server
        .run(
            """
            git init -q; git add -A; git -c user.name=T -c user.email=t@example.com commit -qm First
            git clone -q . ../clone/shop
            swarm compose up --in-place
            """)
        .ok();

    lab.journal().step("a teammate's ignored files stay at home");
    teammate.expect(
        0,
        "keep their version of ./certs/site.pem, ./key",
        "echo development >key; echo two >conf; swarm compose up");
    assertFiles("live certificate two");

    lab.journal().step("the server's older checkout sends only its own edits");
    server.expect(0, "keeps the deployed version of ./conf", "swarm compose restart -t0 db");
    assertFiles("live certificate two");
    server.run("echo rotated >key; swarm compose restart -t0 db").ok();
    assertFiles("rotated certificate two");

    teammate
        .run(
            """
            sed -i 's|volumes: .|&uploads:/uploads, |' compose.yaml
            echo 'volumes: {uploads: {}}' >>compose.yaml
            swarm compose up --send key
            """)
        .ok();
    assertFiles("development certificate two");
    server.expect(1, "does not mount volume shop_uploads", "swarm compose eject --yes");
    assertFiles("development certificate two");
  }

  @ParameterizedTest
  @CsvSource({"STOCK, false", "NEWER, true"})
  void ejectLoadsAPrunedImageFromTheManagers(EngineKind engine, boolean containerd)
      throws IOException {
    node.engine().of(engine);
    if (containerd) {
      node.engine().with(ImageStore.CONTAINERD);
    }
    start();
    ComposeFixture.write(
        server.directory(),
        """
        == compose.yaml
        services: {web: {build: image, init: true, command: sleep 999, volumes: [./data:/data, /cache]}}
        == image/Dockerfile
        FROM busybox
        COPY version /
        == image/version
        one
        """);
    server.run("swarm compose up --in-place; swarm compose stop -t0; echo two >image/version").ok();

    server.run("docker system prune -af; swarm compose eject --yes; docker-compose up -d").ok();

    assertEquals("one", server.run("docker-compose exec -T web cat /version").line());
  }

  private void assertFiles(String contents) {
    assertEquals(
        contents,
        server
            .run("swarm compose exec -T db cat /key /certs/site.pem /conf")
            .line()
            .replace('\n', ' '));
  }

  private void start() throws IOException {
    List.of(node, other)
        .forEach(host -> host.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1"));
    SwarmSetup.start(node, other);
    ComposeFixture.write(server.directory(), SHOP);
  }
}
