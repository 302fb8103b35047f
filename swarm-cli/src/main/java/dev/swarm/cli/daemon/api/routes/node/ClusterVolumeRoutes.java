package dev.swarm.cli.daemon.api.routes.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.GrpcToHttpErrorMapper;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmStatus;
import dev.swarm.cli.json.ClusterVolumeJsonMappings;
import dev.swarm.cli.json.JsonValueWithPath;
import dev.swarm.core.auth.Role;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import docker.swarmkit.v1.CreateVolumeRequest;
import docker.swarmkit.v1.ListVolumesRequest;
import docker.swarmkit.v1.RemoveVolumeRequest;
import docker.swarmkit.v1.UpdateVolumeRequest;
import docker.swarmkit.v1.Volume;
import docker.swarmkit.v1.VolumeSpec;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Serves cluster volumes under Docker's {@code /volumes}. As in Docker, a name means the container
 * engine's volume if the engine has one. Requests for the engine's volumes are proxied.
 */
public final class ClusterVolumeRoutes {
  /** The minor API version that introduced cluster volumes. */
  public static final int SINCE = 42;

  /** A shorter prefix of an ID could be the name of a local volume that does not exist. */
  private static final int ID_PREFIX_MIN = 12;

  /** How long a request that may concern only the engine's volumes waits for a leader. */
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(3);

  private final LeaderGrpcClient swarm;
  private final LocalSwarmStatus node;
  private final Optional<LocalEngineClient> engine;

  public ClusterVolumeRoutes(
      LeaderGrpcClient swarm, LocalSwarmStatus node, Optional<LocalEngineClient> engine) {
    this.swarm = swarm;
    this.node = node;
    this.engine = engine;
  }

  public void list(ApiExchange exchange) throws IOException {
    if (isOnlyForEngine(exchange)) {
      exchange.proxyToEngine();
      return;
    }
    if (isOnlyForSwarm(exchange)) {
      ObjectNode list = Json.object();
      list.putArray("Volumes");
      reply(exchange, list.putNull("Warnings"), all(swarm.control()));
      return;
    }
    try {
      List<Volume> volumes = allWithoutLongWait();
      if (volumes.isEmpty()) {
        exchange.proxyToEngine();
      } else {
        reply(exchange, engineList(exchange), volumes);
      }
    } catch (StatusRuntimeException e) {
      ObjectNode list = engineList(exchange);
      list.withArray("/Warnings")
          .add("cannot list cluster volumes: " + GrpcToHttpErrorMapper.rejection(e).message());
      exchange.reply(200, list);
    }
  }

  private ObjectNode engineList(ApiExchange exchange) {
    return (ObjectNode) engine.orElseThrow().get(exchange.target());
  }

  private static void reply(ApiExchange exchange, ObjectNode list, List<Volume> volumes)
      throws IOException {
    volumes.stream()
        .filter(ClusterVolumeFilter.of(exchange))
        .map(ClusterVolumeJsonMappings.VOLUME::write)
        .forEach(list.withArray("/Volumes")::add);
    exchange.reply(200, list);
  }

  public void inspect(ApiExchange exchange) throws IOException {
    Optional<Volume> volume;
    try {
      volume = findUnlessLocal(exchange);
    } catch (StatusRuntimeException noLeader) {
      if (isOnlyForSwarm(exchange)) {
        throw noLeader;
      }
      // Clients such as Docker Compose create a local volume after the engine's 404.
      volume = Optional.empty();
    }
    if (volume.isEmpty()) {
      exchange.proxyToEngine();
    } else {
      exchange.reply(200, ClusterVolumeJsonMappings.VOLUME.write(volume.get()));
    }
  }

  public void create(ApiExchange exchange) throws IOException {
    Optional<JsonValueWithPath> body =
        exchange.apiMinor() < SINCE
            ? Optional.empty()
            : exchange
                .bodyForProxying()
                .map(json -> JsonValueWithPath.body(json, exchange.apiMinor()));
    if (body.flatMap(json -> json.members().get("ClusterVolumeSpec")).isEmpty()) {
      exchange.proxyToEngine();
      return;
    }
    VolumeSpec spec = ClusterVolumeJsonMappings.CREATE.readAs(VolumeSpec.class, body.orElseThrow());
    Volume created =
        swarm
            .control()
            .createVolume(CreateVolumeRequest.newBuilder().setSpec(spec).build())
            .getVolume();
    exchange.reply(201, ClusterVolumeJsonMappings.VOLUME.write(created));
  }

  /** As in Docker, takes only the availability from the request, if it is set. */
  public void update(ApiExchange exchange) throws IOException {
    node.requireManager();
    var request = UpdateVolumeRequest.newBuilder();
    request.getVolumeVersionBuilder().setIndex(exchange.objectVersion("volume"));
    Optional<VolumeSpec> asked =
        exchange
            .body()
            .members()
            .get("Spec")
            .filter(spec ->
                spec.members()
                    .get("Availability")
                    .filter(value -> !value.node().isTextual() || !value.node().asText().isEmpty())
                    .isPresent())
            .map(spec -> ClusterVolumeJsonMappings.CLUSTER_SPEC.readAs(VolumeSpec.class, spec));
    Volume volume = require(exchange.variable("name"));
    request
        .setVolumeId(volume.getId())
        .setSpec(
            volume.getSpec().toBuilder()
                .setAvailability(asked.orElse(volume.getSpec()).getAvailability()));
    var _ = swarm.control().updateVolume(request.build());
    exchange.reply(200);
  }

  public void remove(ApiExchange exchange) throws IOException {
    Optional<Volume> volume = findUnlessLocal(exchange);
    if (volume.isEmpty()) {
      exchange.proxyToEngine();
      return;
    }
    var _ =
        swarm
            .control()
            .removeVolume(
                RemoveVolumeRequest.newBuilder()
                    .setVolumeId(volume.get().getId())
                    .setForce(exchange.flag("force"))
                    .build());
    exchange.reply(204);
  }

  /** Returns the cluster volume in the request's path, or empty if the engine must answer. */
  private Optional<Volume> findUnlessLocal(ApiExchange exchange) {
    String name = exchange.variable("name");
    if (isOnlyForEngine(exchange)) {
      return Optional.empty();
    }
    if (isOnlyForSwarm(exchange)) {
      return Optional.of(require(name));
    }
    return engineLacks(name) ? find(allWithoutLongWait(), name) : Optional.empty();
  }

  private boolean engineLacks(String name) {
    try {
      var _ = engine.orElseThrow().get(RequestTarget.of("volumes", name).toString());
      return false;
    } catch (ApiErrorException e) {
      return e.status() == 404;
    }
  }

  private Volume require(String name) {
    return find(all(swarm.control()), name)
        .orElseThrow(() -> ApiErrorException.notFound("volume " + name + " not found"));
  }

  private static Optional<Volume> find(List<Volume> volumes, String name) {
    Optional<Volume> byId = first(volumes, volume -> volume.getId().equals(name));
    if (byId.isPresent()) {
      return byId;
    }
    Optional<Volume> byName =
        first(volumes, volume -> volume.getSpec().getAnnotations().getName().equals(name));
    if (byName.isPresent() || name.length() < ID_PREFIX_MIN) {
      return byName;
    }
    return first(volumes, volume -> volume.getId().startsWith(name));
  }

  private static Optional<Volume> first(List<Volume> volumes, Predicate<Volume> condition) {
    return volumes.stream().filter(condition).findFirst();
  }

  private boolean isOnlyForEngine(ApiExchange exchange) {
    return !asksForCluster(exchange)
        && (exchange.apiMinor() < SINCE || !node.status().controlAvailable());
  }

  private boolean isOnlyForSwarm(ApiExchange exchange) {
    return asksForCluster(exchange) || engine.isEmpty() || exchange.caller().role() != Role.ADMIN;
  }

  private static boolean asksForCluster(ApiExchange exchange) {
    return exchange.strictFlag("cluster");
  }

  /** Waits only briefly for a leader, because the engine's own volumes need none. */
  private List<Volume> allWithoutLongWait() {
    return all(swarm.control().withDeadlineAfter(LEADER_TIMEOUT));
  }

  private static List<Volume> all(ControlBlockingStub leader) {
    return leader.listVolumes(ListVolumesRequest.getDefaultInstance()).getVolumesList();
  }
}
