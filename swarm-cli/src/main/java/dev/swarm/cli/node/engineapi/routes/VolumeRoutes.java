package dev.swarm.cli.node.engineapi.routes;

import dev.swarm.cli.node.engineapi.http.ApiErrorException;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.cli.node.engineapi.json.VolumeJsonMappings;
import dev.swarm.core.port.Reason;
import dev.swarm.core.text.Printable;
import dev.swarm.manager.volume.ArchiveCall;
import dev.swarm.v1.ExportVolumeRequest;
import dev.swarm.v1.ImportVolumeRequest;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.VolumeMove;
import dev.swarm.v1.VolumeReference;
import dev.swarm.v1.VolumesGrpc;
import dev.swarm.v1.VolumesGrpc.VolumesBlockingStub;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /swarm/volumes}, the named volumes of all nodes. Docker's {@code /volumes} routes
 * go to this node's engine.
 */
final class VolumeRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeRoutes.class);

  /** Keeps the header within the server's size limit. */
  private static final int NAMED_WRITERS_MAX = 5;

  private final LeaderGrpcClient swarm;

  VolumeRoutes(LeaderGrpcClient swarm) {
    this.swarm = swarm;
  }

  void list(ApiExchange exchange) throws IOException {
    ListVolumesRequest request =
        ListVolumesRequest.newBuilder()
            .setName(exchange.parameter("name").orElse(""))
            .setNode(exchange.parameter("node").orElse(""))
            .setSizes(exchange.strictFlag("sizes"))
            .build();
    exchange.reply(200, VolumeJsonMappings.LIST.write(volumes().listVolumes(request)));
  }

  void remove(ApiExchange exchange) throws IOException {
    RemoveVolumeRequest request =
        RemoveVolumeRequest.newBuilder()
            .setVolume(reference(exchange))
            .setForce(exchange.strictFlag("force"))
            .build();
    exchange.reply(200, VolumeJsonMappings.REMOVED.write(volumes().removeVolume(request)));
  }

  void resolve(ApiExchange exchange) throws IOException {
    ResolveVolumeRequest request =
        exchange.body(VolumeJsonMappings.RESOLVE_REQUEST, ResolveVolumeRequest.class).toBuilder()
            .setName(exchange.variable("name"))
            .build();
    exchange.reply(200, VolumeJsonMappings.RESOLVED.write(volumes().resolveVolume(request)));
  }

  void move(ApiExchange exchange) throws IOException {
    MoveVolumeRequest request =
        exchange.body(VolumeJsonMappings.MOVE_REQUEST, MoveVolumeRequest.class).toBuilder()
            .setVolume(reference(exchange))
            .build();
    reply(exchange, volumes().moveVolume(request));
  }

  void moveStatus(ApiExchange exchange) throws IOException {
    reply(exchange, volumes().getVolumeMove(reference(exchange)));
  }

  void cancelMove(ApiExchange exchange) throws IOException {
    reply(exchange, volumes().cancelVolumeMove(reference(exchange)));
  }

  void exportArchive(ApiExchange exchange) {
    ExportVolumeRequest request =
        ExportVolumeRequest.newBuilder()
            .setVolume(reference(exchange))
            .setStopWriters(exchange.strictFlag("stop"))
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
      String message = failure("export", request.getVolume(), e);
      LOG.warn("{}", message);
      throw new ApiErrorException(500, message);
    }
  }

  void importArchive(ApiExchange exchange) throws IOException {
    ImportVolumeRequest request =
        ImportVolumeRequest.newBuilder().setVolume(reference(exchange)).build();
    try (ArchiveCall call = ArchiveCall.importInto(swarm.channel(), request);
        InputStream archive = exchange.bodyStream(Long.MAX_VALUE)) {
      archive.transferTo(call.output());
      call.finishImport();
    } catch (IOException e) {
      throw new ApiErrorException(500, failure("import", request.getVolume(), e));
    }
    exchange.reply(204);
  }

  private static String failure(String operation, VolumeReference volume, IOException cause) {
    return Printable.of(
        "cannot %s volume %s: %s".formatted(operation, volume.getName(), Reason.of(cause)));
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

  private VolumesBlockingStub volumes() {
    return swarm.stub(VolumesGrpc::newBlockingStub);
  }
}
