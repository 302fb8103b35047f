package dev.swarm.cli.client.command.image;

import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestBody;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.PushedImageJsonMappings;
import dev.swarm.host.SystemClock;
import dev.swarm.host.image.ImagePush;
import dev.swarm.v1.BeginPushRequest;
import dev.swarm.v1.BeginPushResponse;
import dev.swarm.v1.FinishPushRequest;
import dev.swarm.v1.FinishPushResponse;
import dev.swarm.v1.WriteLayerRequest;
import java.io.IOException;
import java.io.InputStream;

/** Makes the calls of a push through the daemon's API. */
record PushRequests(ApiClient api) implements ImagePush.Connection {
  private static final String BYTES = "application/octet-stream";

  @Override
  public BeginPushResponse begin(BeginPushRequest request) throws IOException {
    RequestTarget target =
        RequestTarget.of("swarm", "images", "pushes")
            .with("stack", request.getStack())
            .with("name", request.getName())
            .with("sourceId", request.getSourceId());
    return PushedImageJsonMappings.BEGUN.readResponse(
        BeginPushResponse.class,
        api.postIdempotent(
            target,
            () ->
                new RequestBody(
                    BYTES, request.getConfig().size(), request.getConfig().newInput())));
  }

  @Override
  public void upload(WriteLayerRequest layer, InputStream content, boolean gzipped)
      throws IOException {
    boolean deflate = !gzipped && api.endpoint().isRemote();
    RequestTarget target =
        step(layer.getStack(), layer.getPushId(), "layer")
            .with("digest", layer.getDigest())
            .with("deflate", String.valueOf(deflate));
    try (InputStream compressed = new CompressedLayer(content, new SystemClock())) {
      api.postWithoutTimeout(target, RequestBody.chunked(BYTES, deflate ? compressed : content));
    }
  }

  @Override
  public FinishPushResponse finish(FinishPushRequest request) throws IOException {
    return PushedImageJsonMappings.FINISHED.readResponse(
        FinishPushResponse.class,
        api.postIdempotent(step(request.getStack(), request.getPushId(), "finish"), () -> null));
  }

  private static RequestTarget step(String stack, String push, String step) {
    return RequestTarget.of("swarm", "images", "pushes", push, step).with("stack", stack);
  }

  @Override
  public boolean isPushLost(Exception failure) {
    return failure instanceof DaemonErrorException error
        ? error.status() == 404 || error.status() >= 500
        : failure instanceof IOException && api.endpoint().alternatives() > 0;
  }
}
