package dev.swarm.cli.daemon.api.routes.image;

import com.google.protobuf.ByteString;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.json.PushedImageJsonMappings;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.wire.PushProtocol;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.operation.image.LayerUpload;
import dev.swarm.v1.BeginPushRequest;
import dev.swarm.v1.BlobChunk;
import dev.swarm.v1.FinishPushRequest;
import dev.swarm.v1.GetBlobRequest;
import dev.swarm.v1.ListPushedImagesRequest;
import dev.swarm.v1.PushedImagesGrpc;
import dev.swarm.v1.PushedImagesGrpc.PushedImagesBlockingStub;
import dev.swarm.v1.RemovePushedImageRequest;
import dev.swarm.v1.WriteLayerRequest;
import io.grpc.Status;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipException;

/** Serves {@code /swarm/images/pushes} and {@code /swarm/images/pushed}. */
public final class PushedImageRoutes extends LeaderRoutes<PushedImagesBlockingStub> {
  private static final int BUFFER_BYTES = 64 << 10;

  /** The leader may first have to verify the layers that it has. */
  private static final Duration BEGIN_TIMEOUT = Duration.ofSeconds(110);

  public PushedImageRoutes(LeaderGrpcClient swarm) {
    super(swarm, PushedImagesGrpc::newBlockingStub);
  }

  public void begin(ApiExchange exchange) throws IOException {
    BeginPushRequest.Builder request =
        BeginPushRequest.newBuilder()
            .setStack(stack(exchange))
            .setName(exchange.parameter("name").orElse(""))
            .setSourceId(exchange.parameter("sourceId").orElse(""));
    try (InputStream config = exchange.bodyStream(PushProtocol.CONFIG_BYTES_MAX)) {
      request.setConfig(ByteString.readFrom(config));
    }
    exchange.reply(
        200,
        PushedImageJsonMappings.BEGUN.write(
            leader().withDeadlineAfter(BEGIN_TIMEOUT).beginPush(request.build())));
  }

  /** The leader checks the caller and the space for each chunk, so the body needs no limit. */
  public void upload(ApiExchange exchange) throws IOException {
    WriteLayerRequest layer =
        WriteLayerRequest.newBuilder()
            .setStack(stack(exchange))
            .setPushId(exchange.variable("id"))
            .setDigest(exchange.parameter("digest").orElse(""))
            .build();
    LayerUpload upload =
        new LayerUpload(
            chunk -> leader().writeLayer(chunk),
            failure -> Status.fromThrowable(failure).getCode() == Status.Code.NOT_FOUND,
            new SystemClock());
    boolean deflated = exchange.strictFlag("deflate");
    try (Inflater inflater = new Inflater();
        InputStream body = exchange.bodyStream(Long.MAX_VALUE)) {
      upload.send(layer, deflated ? new InflaterInputStream(body, inflater, BUFFER_BYTES) : body);
      if (body.read() >= 0) {
        throw ApiErrorException.badRequest("the request has data after the layer's end");
      }
    } catch (ZipException | EOFException e) {
      throw ApiErrorException.badRequest("cannot read the layer: " + Reason.of(e));
    }
    exchange.reply(204);
  }

  public void finish(ApiExchange exchange) throws IOException {
    exchange.reply(
        200,
        PushedImageJsonMappings.FINISHED.write(
            leader()
                .finishPush(
                    FinishPushRequest.newBuilder()
                        .setStack(stack(exchange))
                        .setPushId(exchange.variable("id"))
                        .build())));
  }

  public void list(ApiExchange exchange) throws IOException {
    exchange.reply(
        200,
        PushedImageJsonMappings.LIST.write(
            leader()
                .listPushedImages(
                    ListPushedImagesRequest.newBuilder().setStack(stack(exchange)).build())));
  }

  public void exportBlob(ApiExchange exchange) throws IOException {
    GetBlobRequest request =
        GetBlobRequest.newBuilder()
            .setImage(exchange.parameter("image").orElse(""))
            .setDigest(exchange.parameter("digest").orElse(""))
            .build();
    // The first chunk is read before the status is sent, so that a refusal has its own status.
    BlobChunk chunk = leader().exportBlob(request);
    try (OutputStream out = exchange.stream("application/octet-stream")) {
      chunk.getData().writeTo(out);
      for (long offset = chunk.getData().size();
          offset < chunk.getSize();
          offset += chunk.getData().size()) {
        chunk = leader().exportBlob(request.toBuilder().setOffset(offset).build());
        chunk.getData().writeTo(out);
      }
    }
  }

  public void remove(ApiExchange exchange) throws IOException {
    exchange.reply(
        200,
        PushedImageJsonMappings.LIST.write(
            leader()
                .removePushedImage(
                    RemovePushedImageRequest.newBuilder()
                        .setStack(stack(exchange))
                        .setName(exchange.parameter("name").orElse(""))
                        .build())));
  }

  private static String stack(ApiExchange exchange) {
    return exchange.parameter("stack").orElse("");
  }
}
