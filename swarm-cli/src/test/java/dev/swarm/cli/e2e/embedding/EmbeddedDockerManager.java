package dev.swarm.cli.e2e.embedding;

import static dev.swarm.node.client.Specs.container;
import static dev.swarm.node.client.Specs.overlay;

import dev.swarm.node.SwarmNode;
import dev.swarm.node.client.Rollout;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.runtime.DockerRuntime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/**
 * A program that embeds a manager with the Docker runtime and deploys two services, for {@link
 * EmbeddedManagerIT}. It runs until its host is powered off.
 */
final class EmbeddedDockerManager {
  static final String DEPLOYED = "all tasks are running";
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private EmbeddedDockerManager() {}

  /**
   * Arguments: the host's disk, the host's address, and the hostname of the node that will join.
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path disk = Path.of(args[0]);
    DockerRuntime docker =
        DockerRuntime.builder(disk.resolve("docker.sock"))
            .overlayNetworks(Path.of("/run/docker/plugins"))
            .preferLocalImages(true)
            .build();
    try (SwarmNode node = SwarmNode.builder(disk.resolve("embedded")).docker(docker).start()) {
      node.init(args[1]);
      SwarmClient swarm = node.client();
      Files.move(
          Files.writeString(disk.resolve("token.tmp"), swarm.joinTokens().worker()),
          disk.resolve("token"));
      swarm.nodes().awaitReady(args[2], LIMIT);

      swarm.networks().create(overlay("shared"));
      swarm.secrets().create("index.html", "secret page".getBytes(StandardCharsets.UTF_8));
      Rollout web =
          swarm
              .services()
              .create(
                  container("web", "busybox")
                      .args("httpd", "-f", "-h", "/run/secrets")
                      .secret("index.html")
                      .network("shared")
                      .constraint("node.role==manager"));
      Rollout caller =
          swarm
              .services()
              .create(
                  container("caller", "busybox").args("sleep", "1000").network("shared").global());
      web.awaitRunning(LIMIT);
      caller.awaitRunning(LIMIT);
      System.out.println(DEPLOYED);
      new CountDownLatch(1).await();
    }
  }
}
