package dev.swarm.cli.daemon.api.routes.image;

import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.json.ImageJsonMappings;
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
public final class ImageRoutes extends LeaderRoutes<ImagesBlockingStub> {
  /** Exceeds the time that the leader gives the nodes. */
  private static final Duration TIMEOUT = Duration.ofSeconds(110);

  public ImageRoutes(LeaderGrpcClient swarm) {
    super(swarm, ImagesGrpc::newBlockingStub);
  }

  public void list(ApiExchange exchange) throws IOException {
    ListImagesRequest request =
        ListImagesRequest.newBuilder().setNode(exchange.parameter("node").orElse("")).build();
    exchange.reply(200, ImageJsonMappings.REPORT.write(images().listImages(request)));
  }

  public void prune(ApiExchange exchange) throws IOException {
    PruneImagesRequest request =
        PruneImagesRequest.newBuilder()
            .setNode(exchange.parameter("node").orElse(""))
            .setDryRun(exchange.strictFlag("dryRun"))
            .build();
    exchange.reply(200, ImageJsonMappings.REPORT.write(images().pruneImages(request)));
  }

  private ImagesBlockingStub images() {
    return leader().withDeadlineAfter(TIMEOUT);
  }
}
