package dev.swarm.cli.e2e.stories;

import dev.swarm.node.SwarmNode;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.node.client.Specs;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.engine.SimpleEngine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The embedding application of {@link SkippedReleaseIT}. It also runs on the old release's
 * libraries, so it must use only their API.
 */
final class SkippingCopy {
  private SkippingCopy() {}

  /**
   * Runs until it is terminated. The arguments are a data directory, the tasks' payload, the node's
   * address, its bootstrap address, and the peer list.
   */
  static void main(String[] arguments) throws IOException, InterruptedException {
    int port = Integer.parseInt(arguments[3].substring(arguments[3].indexOf(':') + 1));
    Bootstrap bootstrap =
        Bootstrap.of(List.of(arguments[4].split(",")), "skipping-secret-".repeat(2))
            .withListen(new InetSocketAddress("127.0.0.1", port));
    SimpleEngine engine =
        SimpleEngine.of(
            "shard",
            task -> {
              IO.println("task " + task.payload());
              Thread.sleep(Duration.ofHours(1));
            });
    var builder = SwarmNode.builder(Path.of(arguments[0])).engine(engine).bootstrap(bootstrap);
    SwarmNode node = builder.listen(arguments[2]).advertise(arguments[2]).start();
    Runtime.getRuntime().addShutdownHook(new Thread(node::shutdown));
    node.awaitReady(Duration.ofMinutes(2));

    SwarmClient swarm = node.client();
    swarm.services().apply(Specs.generic("billing", "shard", arguments[1]).global());
    IO.println("node " + node.id());
    IO.println("service " + swarm.services().get("billing").getId());
    while (true) {
      IO.println("level " + swarm.cluster().getFeatureLevel());
      Thread.sleep(Duration.ofSeconds(1));
    }
  }
}
