package dev.swarm.cli.daemon.api.routes.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmOperations;
import dev.swarm.cli.json.ApiTimeFormatter;
import dev.swarm.cli.json.ClusterJsonMappings;
import dev.swarm.cli.json.EnumJsonConverter;
import dev.swarm.cli.json.JsonValueWithPath;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies.ChangeAddress;
import dev.swarm.cli.json.SwarmBodies.Init;
import dev.swarm.cli.json.SwarmBodies.Join;
import dev.swarm.cli.json.SwarmBodies.Rejoin;
import dev.swarm.cli.json.SwarmBodies.Unlock;
import dev.swarm.core.model.spec.Defaults;
import dev.swarm.node.InitRequest;
import dev.swarm.worker.api.JoinRequest;
import dev.swarm.worker.lifecycle.address.AddressRules;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.KeyRotation;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RaftConfig;
import docker.swarmkit.v1.UpdateClusterRequest;
import docker.swarmkit.v1.Version;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Routes under {@code /swarm} for this node's membership (init, join, leave, unlock) and the
 * cluster's settings.
 */
public final class SwarmRoutes {
  private static final String CLUSTER_NAME = "default";
  private static final EnumJsonConverter AVAILABILITIES =
      EnumJsonConverter.of(NodeSpec.Availability.getDescriptor());

  private final LeaderGrpcClient swarm;
  private final LocalSwarmOperations node;

  public SwarmRoutes(LeaderGrpcClient swarm, LocalSwarmOperations node) {
    this.swarm = swarm;
    this.node = node;
  }

  public void inspect(ApiExchange apiExchange) throws IOException {
    apiExchange.reply(200, ClusterJsonMappings.SWARM.write(swarm.cluster()));
  }

  public void init(ApiExchange apiExchange) throws IOException {
    JsonValueWithPath body = apiExchange.body();
    Init in = read(Init.class, body);
    List<String> pool = in.defaultAddrPool();
    int subnetSize = Math.toIntExact(in.subnetSize());
    AddressRules.requirePool(pool, subnetSize);
    int dataPathPort = Math.toIntExact(in.dataPathPort());
    AddressRules.requireDataPathPort(dataPathPort);
    Optional<JsonValueWithPath> spec =
        in.spec().map(json -> new JsonValueWithPath(json, "Spec", body.reading()));
    // Parse the spec now, so that an invalid one fails before anything changes.
    var _ = settings(spec, ClusterSpec.getDefaultInstance());
    String id =
        node.init(
            new InitRequest(
                AddressRules.require("ListenAddr", in.listenAddr()),
                AddressRules.specific("AdvertiseAddr", "advertise address", in.advertiseAddr()),
                AddressRules.specific("DataPathAddr", "data path address", in.dataPathAddr()),
                dataPathPort,
                in.forceNewCluster(),
                defaults ->
                    in.forceNewCluster()
                        ? settings(spec, defaults)
                        : withLabelsOf(defaults, settings(spec, defaults)),
                in.autoLockManagers(),
                availability(in.availability(), body),
                pool,
                subnetSize));
    apiExchange.reply(200, TextNode.valueOf(id));
  }

  private static ClusterSpec settings(Optional<JsonValueWithPath> in, ClusterSpec defaults) {
    ClusterSpec.Builder spec = defaults.toBuilder();
    in.ifPresent(json -> ClusterJsonMappings.CLUSTER_SPEC.merge(json, spec));
    return normalized(spec, defaults.getRaft());
  }

  /** The limits on logs and images are labels, which a client cannot read before an init. */
  private static ClusterSpec withLabelsOf(ClusterSpec defaults, ClusterSpec asked) {
    ClusterSpec.Builder spec = asked.toBuilder();
    spec.getAnnotationsBuilder()
        .putAllLabels(defaults.getAnnotations().getLabelsMap())
        .putAllLabels(asked.getAnnotations().getLabelsMap());
    return spec.build();
  }

  private static ClusterSpec normalized(ClusterSpec.Builder spec, RaftConfig before) {
    keepUnsetRaftSettings(spec, before);
    enforceMinHeartbeat(spec);
    return named(spec);
  }

  /**
   * Keeps the previous election tick, heartbeat tick and snapshot interval if the new value is
   * zero, which clients send for "unset".
   */
  private static void keepUnsetRaftSettings(ClusterSpec.Builder spec, RaftConfig before) {
    RaftConfig.Builder raft = spec.getRaftBuilder();
    if (raft.getElectionTick() == 0) {
      raft.setElectionTick(before.getElectionTick());
    }
    if (raft.getHeartbeatTick() == 0) {
      raft.setHeartbeatTick(before.getHeartbeatTick());
    }
    if (raft.getSnapshotInterval() == 0) {
      raft.setSnapshotInterval(before.getSnapshotInterval());
    }
  }

  private static void enforceMinHeartbeat(ClusterSpec.Builder spec) {
    long nanos = ApiTimeFormatter.nanos(spec.getDispatcher().getHeartbeatPeriod());
    if (nanos > 0 && nanos < Defaults.HEARTBEAT_MIN.toNanos()) {
      spec.getDispatcherBuilder()
          .setHeartbeatPeriod(ApiTimeFormatter.duration(Defaults.HEARTBEAT_MIN.toNanos()));
    }
  }

  private static ClusterSpec named(ClusterSpec.Builder spec) {
    String name = spec.getAnnotations().getName();
    if (!name.isEmpty() && !name.equals(CLUSTER_NAME)) {
      throw ApiErrorException.badRequest("swarm spec must be named \"" + CLUSTER_NAME + "\"");
    }
    spec.getAnnotationsBuilder().setName(CLUSTER_NAME);
    return spec.build();
  }

  public void join(ApiExchange apiExchange) throws IOException {
    JsonValueWithPath body = apiExchange.body();
    Join in = read(Join.class, body);
    List<String> remotes = remotes(in.remoteAddrs());
    node.join(
        new JoinRequest(
            AddressRules.require("ListenAddr", in.listenAddr()),
            AddressRules.specific("AdvertiseAddr", "advertise address", in.advertiseAddr()),
            AddressRules.specific("DataPathAddr", "data path address", in.dataPathAddr()),
            remotes,
            in.joinToken(),
            availability(in.availability(), body)));
    apiExchange.reply(200);
  }

  public void rejoin(ApiExchange apiExchange) throws IOException {
    Rejoin in = read(Rejoin.class, apiExchange.body());
    node.rejoin(remotes(in.remoteAddrs()), in.joinToken());
    apiExchange.reply(200);
  }

  public void changeAddress(ApiExchange apiExchange) throws IOException {
    ChangeAddress in = read(ChangeAddress.class, apiExchange.body());
    String advertise = AddressRules.require("AdvertiseAddr", in.advertiseAddr());
    node.changeAddress(
        AddressRules.specific("AdvertiseAddr", "advertise address", advertise),
        AddressRules.optional("ListenAddr", in.listenAddr().orElse("")));
    apiExchange.reply(200);
  }

  private static List<String> remotes(List<String> remotes) {
    if (remotes.isEmpty()) {
      throw ApiErrorException.badRequest("at least 1 RemoteAddr is required to join");
    }
    remotes.forEach(remote -> AddressRules.require("RemoteAddrs", remote));
    return remotes;
  }

  public void leave(ApiExchange apiExchange) throws IOException {
    node.leave(apiExchange.flag("force"));
    apiExchange.reply(200);
  }

  public void update(ApiExchange apiExchange) throws IOException {
    JsonValueWithPath body = apiExchange.body();
    long version = apiExchange.objectVersion("swarm");
    KeyRotation rotation =
        KeyRotation.newBuilder()
            .setWorkerJoinToken(apiExchange.strictFlag("rotateWorkerToken"))
            .setManagerJoinToken(apiExchange.strictFlag("rotateManagerToken"))
            .setManagerUnlockKey(apiExchange.strictFlag("rotateManagerUnlockKey"))
            .build();
    Cluster cluster = swarm.cluster();
    ClusterSpec.Builder spec = cluster.getSpec().toBuilder();
    ClusterJsonMappings.CLUSTER_SPEC.merge(body, spec);
    apiExchange.logUnknownFields(body);
    UpdateClusterRequest.Builder request =
        UpdateClusterRequest.newBuilder()
            .setClusterId(cluster.getId())
            .setClusterVersion(Version.newBuilder().setIndex(version))
            .setSpec(normalized(spec, cluster.getSpec().getRaft()))
            .setRotation(rotation)
            .setDockerClient(apiExchange.isFromDockerClient());
    apiExchange
        .parameter("featureLevel")
        .map(SwarmRoutes::level)
        .ifPresent(request::setFeatureLevelMax);
    Cluster updated = swarm.control().updateCluster(request.build()).getCluster();
    node.awaitKeysStored(updated.getMeta().getVersion().getIndex());
    apiExchange.reply(200);
  }

  private static int level(String text) {
    if (!text.matches("[0-9]{1,9}")) {
      throw ApiErrorException.badRequest(
          "featureLevel (the version of the swarm's stored data format) must be a number,"
              + " or 0 for the newest");
    }
    return Integer.parseInt(text);
  }

  public void unlockKey(ApiExchange apiExchange) throws IOException {
    node.requireManager();
    apiExchange.reply(200, RecordJson.write(new Unlock(node.unlockKey())));
  }

  public void unlock(ApiExchange apiExchange) throws IOException {
    node.unlock(read(Unlock.class, apiExchange.body()).unlockKey());
    apiExchange.reply(200);
  }

  private static NodeSpec.Availability availability(String name, JsonValueWithPath body) {
    var value = new JsonValueWithPath(TextNode.valueOf(name), "Availability", body.reading());
    return NodeSpec.Availability.valueOf((EnumValueDescriptor) AVAILABILITIES.read(value));
  }

  /** These routes ignore a null in a list of addresses. */
  private static <R extends Record> R read(Class<R> type, JsonValueWithPath body) {
    for (JsonNode field : body.node()) {
      if (field instanceof ArrayNode list) {
        list.removeNulls();
      }
    }
    return RecordJson.read(type, body);
  }
}
