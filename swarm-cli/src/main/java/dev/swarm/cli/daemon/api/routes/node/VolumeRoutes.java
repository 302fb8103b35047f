package dev.swarm.cli.daemon.api.routes.node;

import com.google.protobuf.ByteString;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.daemon.api.routes.backend.PreviewReply;
import dev.swarm.cli.json.VolumeJsonMappings;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.manager.operation.volume.ArchiveCall;
import dev.swarm.v1.ExportVolumeRequest;
import dev.swarm.v1.HandOverVolumeRequest;
import dev.swarm.v1.ImportVolumeRequest;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.SyncVolumeRequest;
import dev.swarm.v1.VolumeMove;
import dev.swarm.v1.VolumeReference;
import dev.swarm.v1.VolumesGrpc;
import dev.swarm.v1.VolumesGrpc.VolumesBlockingStub;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /swarm/volumes}, the named volumes of all nodes. {@link ClusterVolumeRoutes} serves
 * Docker's {@code /volumes}.
 */
public final class VolumeRoutes extends LeaderRoutes<VolumesBlockingStub> {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeRoutes.class);

  /** Exceeds the time that the leader gives a node to measure or delete a volume. */
  private static final Duration DISK_WORK_TIMEOUT = Duration.ofMinutes(3);

  /** Keeps the header within the server's size limit. */
  private static final int NAMED_WRITERS_MAX = 5;

  public VolumeRoutes(LeaderGrpcClient swarm) {
    super(swarm, VolumesGrpc::newBlockingStub);
  }

  public void list(ApiExchange exchange) throws IOException {
    ListVolumesRequest request =
        ListVolumesRequest.newBuilder()
            .setName(exchange.parameter("name").orElse(""))
            .setNode(exchange.parameter("node").orElse(""))
            .setSizes(exchange.strictFlag("sizes"))
            .setComposeProject(exchange.parameter("composeProject").orElse(""))
            .setOwners(exchange.strictFlag("owners"))
            .setChoices(exchange.strictFlag("choices"))
            .build();
    exchange.reply(200, VolumeJsonMappings.LIST.write(slowVolumes().listVolumes(request)));
  }

  public void remove(ApiExchange exchange) throws IOException {
    RemoveVolumeRequest request = removeRequest(exchange);
    exchange.reply(200, VolumeJsonMappings.REMOVED.write(slowVolumes().removeVolume(request)));
  }

  public void previewRemove(ApiExchange exchange) throws IOException {
    PreviewReply.send(
        exchange, swarm, PreviewedOperation.newBuilder().setRemoveVolume(removeRequest(exchange)));
  }

  private static RemoveVolumeRequest removeRequest(ApiExchange exchange) {
    return RemoveVolumeRequest.newBuilder()
        .setVolume(reference(exchange))
        .setForce(exchange.strictFlag("force"))
        .build();
  }

  public void resolve(ApiExchange exchange) throws IOException {
    ResolveVolumeRequest request = resolveRequest(exchange);
    exchange.reply(200, VolumeJsonMappings.RESOLVED.write(slowVolumes().resolveVolume(request)));
  }

  public void previewResolve(ApiExchange exchange) throws IOException {
    PreviewReply.send(
        exchange,
        swarm,
        PreviewedOperation.newBuilder().setResolveVolume(resolveRequest(exchange)));
  }

  private static ResolveVolumeRequest resolveRequest(ApiExchange exchange) throws IOException {
    return exchange.body(VolumeJsonMappings.RESOLVE_REQUEST, ResolveVolumeRequest.class).toBuilder()
        .setName(exchange.variable("name"))
        .build();
  }

  public void handOver(ApiExchange exchange) throws IOException {
    HandOverVolumeRequest request =
        HandOverVolumeRequest.newBuilder()
            .setVolume(reference(exchange))
            .setReceiver(exchange.parameter("receiver").orElse(""))
            .build();
    var _ = slowVolumes().handOverVolume(request);
    exchange.reply(204);
  }

  public void move(ApiExchange exchange) throws IOException {
    reply(exchange, leader().moveVolume(moveRequest(exchange)));
  }

  public void previewMove(ApiExchange exchange) throws IOException {
    PreviewReply.send(
        exchange, swarm, PreviewedOperation.newBuilder().setMoveVolume(moveRequest(exchange)));
  }

  private static MoveVolumeRequest moveRequest(ApiExchange exchange) throws IOException {
    return exchange.body(VolumeJsonMappings.MOVE_REQUEST, MoveVolumeRequest.class).toBuilder()
        .setVolume(reference(exchange))
        .build();
  }

  public void moveStatus(ApiExchange exchange) throws IOException {
    reply(exchange, leader().getVolumeMove(reference(exchange)));
  }

  public void cancelMove(ApiExchange exchange) throws IOException {
    reply(exchange, leader().cancelVolumeMove(reference(exchange)));
  }

  public void previewCancelMove(ApiExchange exchange) throws IOException {
    PreviewReply.send(
        exchange, swarm, PreviewedOperation.newBuilder().setCancelVolumeMove(reference(exchange)));
  }

  public void exportArchive(ApiExchange exchange) {
    ExportVolumeRequest request =
        ExportVolumeRequest.newBuilder()
            .setVolume(reference(exchange))
            .setStopWriters(exchange.strictFlag("stop"))
            .setLive(exchange.strictFlag("live"))
            .setSparse(exchange.strictFlag("sparse"))
            .build();
    try (ArchiveCall call = ArchiveCall.export(swarm.channel(), request)) {
      if (call.started().getWritersCount() > 0) {
        exchange.setHeader(
            "Swarm-Volume-Writers",
            call.started().getWritersList().stream()
                .limit(NAMED_WRITERS_MAX)
                .map(writer -> URLEncoder.encode(writer, StandardCharsets.UTF_8))
                .collect(Collectors.joining(", ")));
      }
      exchange.replyArchive(call.input());
    } catch (IOException e) {
      // Once the response has begun, the client learns only that it is incomplete.
      String cause = Printable.of(Reason.of(e));
      LOG.warn(
          "the export of volume {} failed: {}", Printable.of(exchange.variable("name")), cause);
      throw new ApiErrorException(500, cause);
    }
  }

  public void importArchive(ApiExchange exchange) throws IOException {
    ImportVolumeRequest request =
        ImportVolumeRequest.newBuilder().setVolume(reference(exchange)).build();
    try (ArchiveCall call = ArchiveCall.importInto(swarm.channel(), request);
        InputStream archive = exchange.bodyStream(Long.MAX_VALUE)) {
      call.upload(archive);
    } catch (IOException e) {
      throw new ApiErrorException(500, Printable.of(Reason.of(e)));
    }
    exchange.reply(204);
  }

  public void sync(ApiExchange exchange) throws IOException {
    SyncVolumeRequest request =
        SyncVolumeRequest.newBuilder()
            .setVolume(reference(exchange))
            .setCreate(exchange.strictFlag("create"))
            .build();
    ByteString result;
    try (InputStream data = exchange.bodyStream(Long.MAX_VALUE)) {
      result = ArchiveCall.sync(swarm.channel(), request, data);
    } catch (IOException e) {
      throw new ApiErrorException(500, Printable.of(Reason.of(e)));
    }
    exchange.reply(
        200, Json.object().put("Result", Base64.getEncoder().encodeToString(result.toByteArray())));
  }

  private static void reply(ApiExchange exchange, VolumeMove move) throws IOException {
    exchange.reply(200, VolumeJsonMappings.MOVE.write(move));
  }

  private static VolumeReference reference(ApiExchange exchange) {
    return VolumeReference.newBuilder()
        .setName(exchange.variable("name"))
        .setNode(exchange.parameter("node").orElse(""))
        .build();
  }

  private VolumesBlockingStub slowVolumes() {
    return leader().withDeadlineAfter(DISK_WORK_TIMEOUT);
  }
}
