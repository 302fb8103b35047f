package dev.swarm.cli.daemon.api.routes.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.config.Build;
import dev.swarm.cli.connection.TlsEndpoint;
import dev.swarm.cli.daemon.api.http.ApiCaller;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.DaemonVersionAndHostInfo;
import dev.swarm.cli.daemon.api.http.GrpcToHttpErrorMapper;
import dev.swarm.cli.daemon.api.http.HostFacts;
import dev.swarm.cli.daemon.api.proxy.AdvertisedApiVersions;
import dev.swarm.cli.daemon.api.proxy.EngineVersionInfo;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmStatus;
import dev.swarm.cli.json.ClusterJsonMappings;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies.LocalNode;
import dev.swarm.core.install.doctor.EngineChecks;
import dev.swarm.core.model.WireMarker;
import dev.swarm.core.net.HostPort;
import dev.swarm.worker.api.LocalNodeStatus;
import docker.swarmkit.v1.ListClustersResponse;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.Node;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.eclipse.jetty.server.Request;

/** Serves {@code /_ping}, {@code /version} and {@code /info}. */
public final class SystemRoutes {
  private final AdvertisedApiVersions advertisedApiVersions;
  private final LocalSwarmStatus node;
  private final LeaderGrpcClient swarm;
  private final Optional<LocalEngineClient> engine;
  private final List<String> open;
  private final Supplier<Optional<String>> userPortProblem;

  /**
   * Creates the routes. {@code open} lists the daemon's non-loopback addresses without TLS, about
   * which {@code /info} warns.
   */
  public SystemRoutes(
      AdvertisedApiVersions advertisedApiVersions,
      LocalSwarmStatus node,
      LeaderGrpcClient swarm,
      Optional<LocalEngineClient> engine,
      List<String> open,
      Supplier<Optional<String>> userPortProblem) {
    this.advertisedApiVersions = advertisedApiVersions;
    this.node = node;
    this.swarm = swarm;
    this.engine = engine;
    this.userPortProblem = userPortProblem;
    this.open = List.copyOf(open);
  }

  public void ping(ApiExchange apiExchange) throws IOException {
    pingHeaders(apiExchange);
    apiExchange.reply(200, "OK".getBytes(StandardCharsets.UTF_8));
  }

  public void pingHead(ApiExchange apiExchange) throws IOException {
    pingHeaders(apiExchange);
    apiExchange.reply(200);
  }

  private void pingHeaders(ApiExchange apiExchange) {
    apiExchange.setHeader("Content-Type", "text/plain; charset=utf-8");
    apiExchange.setHeader("Cache-Control", "no-cache, no-store, must-revalidate");
    apiExchange.setHeader("Pragma", "no-cache");
    LocalNodeStatus status = node.currentStatus();
    apiExchange.setHeader("Swarm", swarmStatus(status));
    int port = Request.getLocalPort(apiExchange.request());
    if (ApiCaller.current().stored().isPresent() && port > 0) {
      apiExchange.setHeader(
          TlsEndpoint.MANAGERS_HEADER,
          status.remoteManagers().stream()
              .map(
                  manager -> new HostPort(HostPort.manager(manager.addr()).host(), port).toString())
              .sorted()
              .collect(Collectors.joining(" ")));
    }
    advertisedApiVersions.facts().ifPresent(facts -> copyHeaders(facts, apiExchange));
  }

  /**
   * Copies the engine's {@code /_ping} headers, such as {@code Builder-Version}, to the response.
   */
  private static void copyHeaders(EngineVersionInfo facts, ApiExchange apiExchange) {
    for (String name : List.of("Builder-Version", "Docker-Experimental", "Ostype")) {
      String value = facts.ping().get(name.toLowerCase(Locale.ROOT));
      if (value != null) {
        apiExchange.setHeader(name, value);
      }
    }
  }

  private static String swarmStatus(LocalNodeStatus status) {
    String state = status.state().name().toLowerCase(Locale.ROOT);
    if (status.state() != LocalNodeStatus.State.ACTIVE) {
      return state;
    }
    return state + (status.manager() ? "/manager" : "/worker");
  }

  /**
   * Serves {@code /version}: the container engine's response, if any, with this daemon added as the
   * component "Swarm".
   */
  public void version(ApiExchange apiExchange) throws IOException {
    node.awaitLoaded(); // Scripts take a response to mean that the daemon is ready.
    DaemonVersionAndHostInfo advertised = advertisedApiVersions.advertised();
    ObjectNode out =
        advertisedApiVersions
            .facts()
            .filter(facts -> facts.version().isObject())
            .map(facts -> (ObjectNode) facts.version().deepCopy())
            .orElseGet(() -> bareVersion(advertised));
    apiVersions(advertised, out);
    for (JsonNode component : out.withArray("Components")) {
      if (component.path("Details") instanceof ObjectNode details && details.has("ApiVersion")) {
        apiVersions(advertised, details);
      }
    }
    ObjectNode own = out.withArray("Components").addObject();
    own.put("Name", "Swarm").put("Version", advertised.daemonVersion());
    versionDetails(advertised, own.putObject("Details"));
    apiExchange.reply(200, out);
  }

  private static ObjectNode bareVersion(DaemonVersionAndHostInfo identity) {
    ObjectNode out = JsonNodeFactory.instance.objectNode();
    out.putObject("Platform").put("Name", "Swarm");
    ObjectNode component = out.putArray("Components").addObject();
    component.put("Name", "Engine").put("Version", identity.daemonVersion());
    versionDetails(identity, component.putObject("Details"));
    out.put("Version", identity.daemonVersion());
    versionDetails(identity, out);
    return out;
  }

  private static void versionDetails(DaemonVersionAndHostInfo identity, ObjectNode out) {
    apiVersions(identity, out);
    out.put("Os", "linux");
    out.put("Arch", identity.arch());
    out.put("GitCommit", Build.commit());
  }

  private static void apiVersions(DaemonVersionAndHostInfo identity, ObjectNode out) {
    out.put("ApiVersion", identity.apiVersion());
    out.put("MinAPIVersion", identity.minApiVersion());
  }

  public void info(ApiExchange apiExchange) throws IOException {
    LocalNodeStatus status = node.status();
    ObjectNode out =
        engine
            .map(inner -> engineInfo(inner, apiExchange, status))
            .orElseGet(() -> bareInfo(status));
    List<String> swarmWarnings = new ArrayList<>();
    if (EngineChecks.isSwarmMember(out.path("Swarm").path("LocalNodeState").asText())) {
      swarmWarnings.add(dockerSwarmWarning(status));
    }
    ObjectNode swarmBlock = swarmInfo(status);
    out.set("Swarm", swarmBlock);
    open.forEach(address -> swarmWarnings.add(warning(address)));
    swarmBlock.path("Warnings").forEach(warning -> swarmWarnings.add(warning.asText()));
    node.warnings().forEach(warning -> swarmWarnings.add("WARNING: " + warning));
    userPortProblem.get().ifPresent(problem -> swarmWarnings.add("WARNING: " + problem));
    if (!swarmWarnings.isEmpty()) {
      // An engine without warnings returns null.
      ArrayNode warnings =
          out.path("Warnings") instanceof ArrayNode own ? own : out.putArray("Warnings");
      swarmWarnings.forEach(warnings::add);
    }
    apiExchange.reply(200, out);
  }

  private static String dockerSwarmWarning(LocalNodeStatus status) {
    return "WARNING: Docker Engine on this machine is part of a Docker swarm. To take over that"
        + " swarm or this node, run '"
        + WireMarker.ADOPTION_HINT.text()
        + (status.state() == LocalNodeStatus.State.INACTIVE
            ? "'."
            : "'; this daemon must leave its own swarm first.");
  }

  private static String warning(String address) {
    return "WARNING: http://%s is accessible without authentication or encryption.\n"
            .formatted(address)
        + "         Access to the remote API is equivalent to root access on this host: start the"
        + " daemon\n         with --tlsverify, or without that --host.";
  }

  private ObjectNode engineInfo(
      LocalEngineClient engine, ApiExchange apiExchange, LocalNodeStatus status) {
    JsonNode answer =
        apiExchange.isFromSwarmCommand()
            ? engine.getOr(apiExchange.target(), why -> infoWithoutAnswer(status, why))
            : engine.get(apiExchange.target());
    if (answer instanceof ObjectNode info) {
      return info;
    }
    throw ApiErrorException.unavailable(
        "the container engine returned no system information (GET /info)");
  }

  /**
   * Builds a minimal {@code /info} response that clients can print, for a daemon without an engine.
   */
  private ObjectNode bareInfo(LocalNodeStatus status) {
    DaemonVersionAndHostInfo identity = advertisedApiVersions.advertised();
    ObjectNode out = JsonNodeFactory.instance.objectNode();
    out.put("ID", status.nodeId());
    for (String count :
        List.of(
            "Containers", "ContainersRunning", "ContainersPaused", "ContainersStopped", "Images")) {
      out.put(count, 0);
    }
    out.put("Driver", "");
    out.putNull("DriverStatus");
    ObjectNode plugins = out.putObject("Plugins");
    List.of("Volume", "Network", "Authorization", "Log").forEach(plugins::putNull);
    out.put("OperatingSystem", "Linux");
    out.put("OSType", "linux");
    out.put("Architecture", identity.arch());
    HostFacts host = identity.host().get();
    out.put("NCPU", host.processors());
    out.put("MemTotal", host.memoryBytes());
    out.put("Name", host.hostname());
    out.putArray("Labels");
    out.put("ExperimentalBuild", false);
    out.put("ServerVersion", identity.daemonVersion());
    out.putNull("Warnings");
    return out;
  }

  private ObjectNode swarmInfo(LocalNodeStatus status) {
    List<LocalNode.Peer> peers =
        status.remoteManagers().stream()
            .map(peer -> new LocalNode.Peer(peer.nodeId(), peer.addr()))
            .toList();
    ObjectNode out =
        RecordJson.write(
            new LocalNode(
                status.nodeId(),
                status.nodeAddr(),
                status.state().name().toLowerCase(Locale.ROOT),
                status.controlAvailable(),
                status.error(),
                peers,
                Optional.empty()));
    if (peers.isEmpty()) {
      out.putNull("RemoteManagers");
    }
    if (status.controlAvailable()) {
      try {
        clusterInfo(out);
      } catch (StatusRuntimeException e) {
        out.put("Error", GrpcToHttpErrorMapper.rejection(e).message());
      } catch (ApiErrorException e) {
        out.put("Error", e.message());
      }
    }
    return out;
  }

  private void clusterInfo(ObjectNode out) {
    ListClustersResponse response = swarm.clusters();
    out.set("Cluster", ClusterJsonMappings.CLUSTER_INFO.write(LeaderGrpcClient.cluster(response)));
    List<Node> nodes =
        swarm.control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
    long managers = nodes.stream().filter(Node::hasManagerStatus).count();
    out.put("Nodes", nodes.size());
    out.put("Managers", managers);
    List<String> warnings =
        new ArrayList<>(
            response.getSetAsideList().stream().map(SystemRoutes::quarantineWarning).toList());
    if (managers == 2) {
      warnings.add(
          "WARNING: Running Swarm in a two-manager configuration. This configuration provides\n"
              + "         no fault tolerance, and poses a high risk to lose control over the"
              + " cluster.");
    }
    if (!warnings.isEmpty()) {
      warnings.forEach(out.putArray("Warnings")::add);
    }
  }

  private static String quarantineWarning(String what) {
    return "WARNING: "
        + what
        + ": quarantined (skipped by the leader) after an internal error. Other objects are not"
        + " affected. The leader retries this object automatically and whenever the object changes;"
        + " see the leader's daemon log for details.";
  }

  private ObjectNode infoWithoutAnswer(LocalNodeStatus status, String why) {
    ObjectNode out = bareInfo(status);
    out.putArray("Warnings").add("WARNING: " + why);
    return out;
  }
}
