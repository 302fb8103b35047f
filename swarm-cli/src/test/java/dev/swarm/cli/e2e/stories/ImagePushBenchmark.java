package dev.swarm.cli.e2e.stories;

import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.LatencyRecorder;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Redeploys a 1 MB change of a 500 MB image from another host, against {@code docker push} to a
 * registry and Docker's swarm. A round lasts from the start of the push until the new container
 * runs. {@code -Dswarm.registry} names the registry program, if it is not {@code docker-registry}.
 */
@NeedsHosts
final class ImagePushBenchmark {
  private static final int ROUNDS = 5;

  @Test
  void classicStore() throws Exception {
    compare("--feature=containerd-snapshotter=false");
  }

  @Test
  void containerdStore() throws Exception {
    compare(ImageBuilder.CONTAINERD_STORE);
  }

  private static void compare(String store) throws Exception {
    try (TestEnvironment lab = TestEnvironment.open("image-push")) {
      Host laptop = lab.host("laptop");
      Host nativeNode = lab.host("ours");
      Host dockerEngine = lab.host("stock");
      String registry = dockerEngine.address() + ":5000";
      List.of(laptop, nativeNode, dockerEngine)
          .forEach(host -> host.engine().with(store).with("--insecure-registry=" + registry));
      laptop.engine().start();
      startDockerSwarm(dockerEngine);
      SwarmSetup.start(nativeNode);
      ImageBuilder client = new ImageBuilder(laptop, ImageBuilder.deployer(nativeNode, "shop"));
      client.build("base", "busybox", "dd if=/dev/urandom of=/large bs=1000000 count=500");
      long memoryBefore = nativeNode.daemon().kilobytes("VmRSS");
      Files.writeString(
          Path.of("/proc/" + nativeNode.daemon().pid() + "/clear_refs"), "5"); // resets the peak
      LatencyRecorder withPush = new LatencyRecorder();
      LatencyRecorder withRegistry = new LatencyRecorder();
      LatencyRecorder firstPush = new LatencyRecorder();
      LatencyRecorder firstRegistry = new LatencyRecorder();
      long mostBytes = 0;
      for (int round = 0; round <= ROUNDS; round++) {
        String image = "web:" + round;
        String label = "round=" + round;
        client.build(image, "base", "dd if=/dev/urandom of=/small bs=1000000 count=1");
        laptop.docker("tag", image, registry + "/" + image).ok();
        long sent = sentBytes(laptop);
        (round == 0 ? firstPush : withPush)
            .measure(() -> {
              client.swarm("image push --stack shop " + image).ok();
              client
                  .swarm(
                      "stack deploy --detach=true -c "
                          + stack(laptop, "pushed.swarm/" + image, label)
                          + " shop")
                  .ok();
              awaitContainer(nativeNode, label);
            });
        mostBytes = round == 0 ? 0 : Math.max(mostBytes, sentBytes(laptop) - sent);
        (round == 0 ? firstRegistry : withRegistry)
            .measure(() -> {
              laptop.docker("push", registry + "/" + image).ok();
              dockerEngine
                  .docker(
                      "stack", "deploy", "-c", stack(laptop, registry + "/" + image, label), "shop")
                  .ok();
              awaitContainer(dockerEngine, label);
            });
      }
      lab.journal().compared("the first deploy, " + store, firstPush, firstRegistry, 1);
      lab.journal().compared("a redeploy, " + store, withPush, withRegistry, 1);
      lab.journal().atMost("MB that a redeploy sends", mostBytes / 1e6, 5);
      lab.journal()
          .atMost(
              "MB by which the daemon's memory grows at its peak",
              (nativeNode.daemon().kilobytes("VmHWM") - memoryBefore) * 1024 / 1e6,
              64);
    }
  }

  private static void startDockerSwarm(Host host) throws IOException {
    Path config =
        Files.writeString(
            host.disk().resolve("registry.yml"),
            "{version: 0.1, http: {addr: ':5000'}, storage: {filesystem: {rootdirectory: %s}}}"
                .formatted(host.disk().resolve("registry")));
    var _ =
        host.start(
            List.of(
                System.getProperty("swarm.registry", "docker-registry"),
                "serve",
                config.toString()),
            Map.of(),
            host.log("registry"));
    host.engine().start();
    host.docker("swarm", "init", "--advertise-addr", host.address()).ok();
  }

  private static String stack(Host host, String image, String label) throws IOException {
    return Files.writeString(
            host.disk().resolve("shop.yml"),
            "{version: '3.8', services: {web: {image: '%s', command: sleep 1000, stop_signal: KILL, labels: [%s]}}}"
                .formatted(image, label))
        .toString();
  }

  private static void awaitContainer(Host host, String label) {
    Poller.await(
        "the new container runs",
        SwarmDriver.LIMIT,
        () -> !host.docker("ps", "-q", "--filter=label=" + label).ok().isBlank());
  }

  private static long sentBytes(Host host) {
    return host.run("cat", "/proc/self/net/dev")
        .ok()
        .lines()
        .map(String::strip)
        .filter(line -> line.startsWith("eth0:"))
        .mapToLong(line -> Long.parseLong(line.split("[:\\s]+", -1)[9]))
        .findFirst()
        .orElseThrow();
  }
}
