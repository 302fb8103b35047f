package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.LatencyRecorder;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.ComposeFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Times {@code compose up --wait} on a manager against Docker Compose on another host. The project
 * has three built services with health checks, and both programs use the classic builder.
 */
@NeedsHosts
@NeedsDockerCompose
final class EditLoopBenchmark {
  private static final int ROUNDS = 5;
  private static final String PROJECT =
      """
      == compose.yaml
      x-service: &service
        init: true
        healthcheck: {test: "wget -qO- 127.0.0.1", interval: 1s}
      services:
        api: {<<: *service, build: api}
        web: {<<: *service, build: web}
        worker: {<<: *service, build: worker}
      """;
  private static final String SERVICE =
      """
      == NAME/Dockerfile
      FROM busybox
      COPY index.html /www/
      CMD ["httpd", "-f", "-h", "/www"]
      == NAME/index.html
      NAME
      """;

  @Test
  void classicStore() throws Exception {
    compare("--feature=containerd-snapshotter=false");
  }

  @Test
  void containerdStore() throws Exception {
    compare(ImageBuilder.CONTAINERD_STORE);
  }

  private static void compare(String store) throws Exception {
    try (TestEnvironment lab = TestEnvironment.open("edit-loop")) {
      Host manager = lab.host("manager");
      Host docker = lab.host("docker");
      manager.engine().with(store);
      docker.engine().with(store).start();
      SwarmSetup.start(manager);
      Path project = manager.disk().resolve("shop");
      ComposeFixture.write(project, PROJECT);
      for (String service : List.of("api", "web", "worker")) {
        ComposeFixture.write(project, SERVICE.replace("NAME", service));
      }
      Loop swarm =
          new Loop(
              manager,
              project,
              DaemonProcess.program() + " -H " + manager.daemon().url() + " compose");
      Loop compose = new Loop(docker, project, "docker-compose");
      swarm.up();
      compose.up();
      for (int round = 0; round < ROUNDS; round++) {
        Files.writeString(project.resolve("web/index.html"), "version " + round);
        swarm.measure("version " + round);
        compose.measure("version " + round);
      }
      lab.journal().compared("up after an edit, " + store, swarm.edited, compose.edited, 1.3);
      lab.journal().compared("an unchanged up, " + store, swarm.unchanged, compose.unchanged, 1.1);
    }
  }

  private record Loop(
      Host host, Path project, String program, LatencyRecorder edited, LatencyRecorder unchanged) {
    Loop(Host host, Path project, String program) {
      this(host, project, program, new LatencyRecorder(), new LatencyRecorder());
    }

    void measure(String page) throws Exception {
      edited.measure(this::up);
      String web = host.docker("ps", "-q", "--filter=name=web", "--filter=health=healthy").line();
      assertEquals(page, host.docker("exec", web, "cat", "/www/index.html").ok());
      String containers = host.docker("ps", "-q").ok();
      unchanged.measure(this::up);
      assertEquals(containers, host.docker("ps", "-q").ok());
    }

    void up() {
      String command =
          "env -C %s DOCKER_BUILDKIT=0 DOCKER_HOST=%s %s up --build --wait"
              .formatted(project, host.engine().url(), program);
      host.run(command.split(" ")).ok();
    }
  }
}
