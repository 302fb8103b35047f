package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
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

/** Runs a project whose services share namespaces and volumes through each Compose command. */
@NeedsHosts
@NeedsRealPrograms
@NeedsDockerCompose
@FullSuiteOnly
final class ComposeSharingIT {
  private static final String SWARM = "swarm compose";
  private static final String DOCKER = "docker-compose";
  private static final String ADDRESS = "172.29.0.42";

  /** The VPN becomes healthy only after its sidecar has started. */
  private static final String PROJECT =
      """
      == compose.yaml
      x-service: &service
        image: busybox
        init: true
        command: sleep 999
        deploy: {update_config: {monitor: 1s}}
      services:
        vpn:
          <<: *service
          ipc: shareable
          environment: {VERSION: "${VERSION:-1}"}
          networks: {default: {ipv4_address: 172.29.0.42}}
          healthcheck: {test: "wget -qO- 127.0.0.1/log", interval: 500ms, retries: 100}
        client:
          <<: *service
          command: httpd -f -h /shared
          network_mode: service:vpn
          ipc: service:vpn
          volumes_from: [data]
        data:
          <<: *service
          command: touch /shared/log
          volumes: [/shared]
        reader:
          <<: *service
          volumes_from: ["client"]
          depends_on: {vpn: {condition: service_healthy, restart: true}}
      networks: {default: {ipam: {config: [subnet: 172.29.0.0/24]}}}
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("compose-sharing");
  private final Host node = lab.host("manager0");
  private final Host other = lab.host("worker0");
  private final Path project = node.disk().resolve("shop");

  @Test
  void sidecarAndBorrowersKeepTheirOwnerAndTheirData() throws IOException {
    List.of(node, other)
        .forEach(host -> host.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1"));
    SwarmSetup.start(node, other);
    ComposeFixture.write(project, PROJECT);
    shell(DOCKER + " up -d");
    writeAndRead(DOCKER, "1");

    lab.journal().step("take over");
    shell(SWARM + " up --adopt --yes");
    writeAndRead(SWARM, "1 2");

    lab.journal().step("only the sidecar's job has the owner's address");
    assertTrue(shell(SWARM + " run --rm -T client ip address </dev/null").contains(ADDRESS));
    assertEquals(-1, shell(SWARM + " run --rm -T vpn ip address </dev/null").indexOf(ADDRESS));

    lab.journal().step("update the owner");
    String reader = shell(SWARM + " exec -T reader hostname");
    shell("VERSION=2 " + SWARM + " up");
    assertNotEquals(reader, shell(SWARM + " exec -T reader hostname"));
    writeAndRead(SWARM, "1 2 3");

    lab.journal().step("restart, stop and start");
    List<String> earlier = sidecarTasks();
    shell(SWARM + " restart");
    assertEquals(1, sidecarTasks().stream().filter(task -> !earlier.contains(task)).count());
    shell(SWARM + " restart vpn; " + SWARM + " stop; " + SWARM + " start");
    writeAndRead(SWARM, "1 2 3 4");

    lab.journal().step("return to Docker Compose");
    shell(SWARM + " eject --yes; " + DOCKER + " up -d");
    writeAndRead(DOCKER, "1 2 3 4 5");

    lab.journal().step("deploy without any data");
    shell(DOCKER + " down --volumes; " + SWARM + " up");
    writeAndRead(SWARM, "1");
  }

  private List<String> sidecarTasks() {
    return shell("swarm service ps -q shop_client").lines().toList();
  }

  /** Appends the last of the lines, and reads all from the sidecar at its owner's address. */
  private void writeAndRead(String program, String lines) {
    String last = lines.substring(lines.lastIndexOf(' ') + 1);
    String script = "echo %s >>/shared/log; wget -qO- %s/log".formatted(last, ADDRESS);
    assertEquals(
        lines,
        shell("%s exec -T reader sh -c '%s'".formatted(program, script))
            .strip()
            .replace('\n', ' '));
  }

  private String shell(String script) {
    return new UserShell(node, project).run(script).ok();
  }
}
