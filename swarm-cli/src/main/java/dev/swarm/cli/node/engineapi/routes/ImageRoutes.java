package dev.swarm.cli.node.engineapi.routes;

import dev.swarm.cli.json.ImageJsonMappings;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.v1.ImagesGrpc;
import dev.swarm.v1.ImagesGrpc.ImagesBlockingStub;
import dev.swarm.v1.ListImagesRequest;
import dev.swarm.v1.PruneImagesRequest;
import java.io.IOException;
import java.time.Duration;

/**
 * Serves {@code /swarm/images}, the images of all nodes. Docker's {@code /images} routes go to this
 * node's engine.
 */
final class ImageRoutes {
  /** Exceeds the time that the leader gives the nodes. */
  private static final Duration TIMEOUT = Duration.ofSeconds(110);

  private final LeaderGrpcClient swarm;

  ImageRoutes(LeaderGrpcClient swarm) {
    this.swarm = swarm;
  }

  void list(ApiExchange exchange) throws IOException {
    ListImagesRequest request =
        ListImagesRequest.newBuilder().setNode(exchange.parameter("node").orElse("")).build();
    exchange.reply(200, ImageJsonMappings.REPORT.write(images().listImages(request)));
  }

  void prune(ApiExchange exchange) throws IOException {
    PruneImagesRequest request =
        PruneImagesRequest.newBuilder()
            .setNode(exchange.parameter("node").orElse(""))
            .setDryRun(exchange.strictFlag("dryRun"))
            .build();
    exchange.reply(200, ImageJsonMappings.REPORT.write(images().pruneImages(request)));
  }

  private ImagesBlockingStub images() {
    return swarm.stub(ImagesGrpc::newBlockingStub).withDeadlineAfter(TIMEOUT);
  }
}
