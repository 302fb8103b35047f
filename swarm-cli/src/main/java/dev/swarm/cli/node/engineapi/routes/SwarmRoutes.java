package dev.swarm.cli.node.engineapi.routes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import dev.swarm.cli.json.ApiTimeFormatter;
import dev.swarm.cli.json.ClusterJsonMappings;
import dev.swarm.cli.json.EnumJsonConverter;
import dev.swarm.cli.json.JsonValueWithPath;
import dev.swarm.cli.json.ScalarJsonConverter;
import dev.swarm.cli.node.engineapi.http.ApiErrorException;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.core.spec.Defaults;
import dev.swarm.node.InitRequest;
import dev.swarm.worker.address.AddressRules;
import dev.swarm.worker.api.JoinRequest;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.KeyRotation;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RaftConfig;
import docker.swarmkit.v1.UpdateClusterRequest;
import docker.swarmkit.v1.Version;
import java.io.IOException;
import java.util.List;

/**
 * Routes under {@code /swarm} for this node's membership (init, join, leave, unlock) and the
 * cluster's settings.
 */
final class SwarmRoutes {
  private static final String CLUSTER_NAME = "default";
  private static final EnumJsonConverter AVAILABILITIES =
      EnumJsonConverter.of(NodeSpec.Availability.getDescriptor());

  private final LeaderGrpcClient swarm;
  private final LocalSwarmOperations node;

  SwarmRoutes(LeaderGrpcClient swarm, LocalSwarmOperations node) {
    this.swarm = swarm;
    this.node = node;
  }

  void inspect(ApiExchange apiExchange) throws IOException {
    apiExchange.reply(200, ClusterJsonMappings.SWARM.write(swarm.cluster()));
  }

  void init(ApiExchange apiExchange) throws IOException {
    JsonValueWithPath body = apiExchange.body();
    JsonValueWithPath.Members in = body.members();
    List<String> pool = strings(in, "DefaultAddrPool");
    int subnetSize = number(in, "SubnetSize", ScalarJsonConverter.COUNT);
    AddressRules.requirePool(pool, subnetSize);
    int dataPathPort = number(in, "DataPathPort", ScalarJsonConverter.COUNT);
    AddressRules.requireDataPathPort(dataPathPort);
    // Parse the spec now, so that an invalid one fails before anything changes.
    var _ = settings(in, ClusterSpec.getDefaultInstance());
    String id =
        node.init(
            new InitRequest(
                AddressRules.require("ListenAddr", text(in, "ListenAddr")),
                AddressRules.specific(
                    "AdvertiseAddr", "advertise address", text(in, "AdvertiseAddr")),
                AddressRules.specific(
                    "DataPathAddr", "data path address", text(in, "DataPathAddr")),
                dataPathPort,
                flag(in, "ForceNewCluster"),
                defaults -> settings(in, defaults),
                flag(in, "AutoLockManagers"),
                availability(in),
                pool,
                subnetSize));
    apiExchange.reply(200, TextNode.valueOf(id));
  }

  private static ClusterSpec settings(JsonValueWithPath.Members in, ClusterSpec defaults) {
    ClusterSpec.Builder spec = defaults.toBuilder();
    in.get("Spec").ifPresent(json -> ClusterJsonMappings.CLUSTER_SPEC.merge(json, spec));
    return normalized(spec, defaults.getRaft());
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

  void join(ApiExchange apiExchange) throws IOException {
    JsonValueWithPath.Members in = apiExchange.body().members();
    List<String> remotes = remotes(in);
    String token = text(in, "JoinToken");
    node.join(
        new JoinRequest(
            AddressRules.require("ListenAddr", text(in, "ListenAddr")),
            AddressRules.specific("AdvertiseAddr", "advertise address", text(in, "AdvertiseAddr")),
            AddressRules.specific("DataPathAddr", "data path address", text(in, "DataPathAddr")),
            remotes,
            token,
            availability(in)));
    apiExchange.reply(200);
  }

  void rejoin(ApiExchange apiExchange) throws IOException {
    JsonValueWithPath.Members in = apiExchange.body().members();
    node.rejoin(remotes(in), text(in, "JoinToken"));
    apiExchange.reply(200);
  }

  void changeAddress(ApiExchange apiExchange) throws IOException {
    JsonValueWithPath.Members in = apiExchange.body().members();
    String advertise = AddressRules.require("AdvertiseAddr", text(in, "AdvertiseAddr"));
    node.changeAddress(
        AddressRules.specific("AdvertiseAddr", "advertise address", advertise),
        AddressRules.optional("ListenAddr", text(in, "ListenAddr")));
    apiExchange.reply(200);
  }

  private static List<String> remotes(JsonValueWithPath.Members in) {
    List<String> remotes = strings(in, "RemoteAddrs");
    if (remotes.isEmpty()) {
      throw ApiErrorException.badRequest("at least 1 RemoteAddr is required to join");
    }
    remotes.forEach(remote -> AddressRules.require("RemoteAddrs", remote));
    return remotes;
  }

  void leave(ApiExchange apiExchange) throws IOException {
    node.leave(apiExchange.flag("force"));
    apiExchange.reply(200);
  }

  void update(ApiExchange apiExchange) throws IOException {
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
            .setRotation(rotation);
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

  void unlockKey(ApiExchange apiExchange) throws IOException {
    node.requireManager();
    apiExchange.reply(
        200, JsonNodeFactory.instance.objectNode().put("UnlockKey", node.unlockKey()));
  }

  void unlock(ApiExchange apiExchange) throws IOException {
    node.unlock(text(apiExchange.body().members(), "UnlockKey"));
    apiExchange.reply(200);
  }

  private static NodeSpec.Availability availability(JsonValueWithPath.Members in) {
    return in.get("Availability")
        .map(value -> ((EnumValueDescriptor) AVAILABILITIES.read(value)).getNumber())
        .map(NodeSpec.Availability::forNumber)
        .orElse(NodeSpec.Availability.ACTIVE);
  }

  private static String text(JsonValueWithPath.Members in, String name) {
    return in.get(name).map(value -> (String) ScalarJsonConverter.STRING.read(value)).orElse("");
  }

  private static boolean flag(JsonValueWithPath.Members in, String name) {
    return in.get(name).map(value -> (Boolean) ScalarJsonConverter.BOOL.read(value)).orElse(false);
  }

  private static int number(JsonValueWithPath.Members in, String name, ScalarJsonConverter type) {
    return in.get(name).map(value -> (Integer) type.read(value)).orElse(0);
  }

  private static List<String> strings(JsonValueWithPath.Members in, String name) {
    return in.get(name)
        .map(
            list ->
                list.elements().stream()
                    .filter(each -> !each.isNull())
                    .map(each -> (String) ScalarJsonConverter.STRING.read(each))
                    .toList())
        .orElse(List.of());
  }
}
