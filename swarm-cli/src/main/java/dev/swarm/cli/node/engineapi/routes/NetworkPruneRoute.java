package dev.swarm.cli.node.engineapi.routes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.node.engineapi.http.ApiErrorException;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.cli.node.engineapi.http.QueryFilters;
import dev.swarm.cli.node.engineapi.http.UnixTimestampCodec;
import dev.swarm.cli.node.engineapi.proxy.LocalEngineClient;
import dev.swarm.core.port.Clock;
import docker.swarmkit.v1.ListNetworksRequest;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.RemoveNetworkRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Serves {@code /networks/prune}, which removes unused swarm networks and unused local networks.
 */
final class NetworkPruneRoute {
  private static final Set<String> FILTERS = Set.of("label", "label!", "until");

  private final LeaderGrpcClient swarm;
  private final LocalSwarmOperations node;
  private final Optional<LocalEngineClient> engine;
  private final Clock clock;

  NetworkPruneRoute(
      LeaderGrpcClient swarm,
      LocalSwarmOperations node,
      Optional<LocalEngineClient> engine,
      Clock clock) {
    this.swarm = swarm;
    this.node = node;
    this.engine = engine;
    this.clock = clock;
  }

  void prune(ApiExchange apiExchange) throws IOException {
    QueryFilters filters = QueryFilters.of(apiExchange, FILTERS);
    Optional<Instant> until = until(filters.get("until"));
    if (engine.isPresent() && !node.status().controlAvailable()) {
      apiExchange.proxyToEngine();
      return;
    }
    ArrayNode deleted = JsonNodeFactory.instance.arrayNode();
    if (engine.isPresent()) {
      engine.get().post(target(apiExchange, filters)).path("NetworksDeleted").forEach(deleted::add);
    }
    var all = swarm.control().listNetworks(ListNetworksRequest.getDefaultInstance());
    for (Network network : all.getNetworksList()) {
      if (isPrunable(network, filters, until) && remove(network)) {
        deleted.add(network.getSpec().getAnnotations().getName());
      }
    }
    ObjectNode out = JsonNodeFactory.instance.objectNode();
    // Docker returns null instead of an empty list.
    out.set("NetworksDeleted", deleted.isEmpty() ? out.nullNode() : deleted);
    apiExchange.reply(200, out);
  }

  /**
   * Returns the URL that prunes the container engine's local networks. It adds a {@code label!}
   * filter for swarm networks, which are removed from the engine when their last container goes.
   * Docker Engine keeps only networks that match all {@code label!} filters.
   */
  private static String target(ApiExchange apiExchange, QueryFilters filters) {
    List<String> excluded = new ArrayList<>(filters.get("label!"));
    excluded.add(dev.swarm.core.model.Network.ID_LABEL);
    return apiExchange.request().getHttpURI().getPath()
        + "?filters="
        + filters.with("label!", excluded).encoded();
  }

  private static boolean isPrunable(
      Network network, QueryFilters filters, Optional<Instant> until) {
    Map<String, String> labels = network.getSpec().getAnnotations().getLabelsMap();
    Instant created =
        Instant.ofEpochSecond(
            network.getMeta().getCreatedAt().getSeconds(),
            network.getMeta().getCreatedAt().getNanos());
    return !network.getSpec().getIngress()
        && !NetworkRoutes.isPredefined(network)
        && until.map(created::isBefore).orElse(true)
        && filters.pairs("label").entrySet().stream().allMatch(e -> has(labels, e))
        && filters.pairs("label!").entrySet().stream().noneMatch(e -> has(labels, e));
  }

  private static boolean has(Map<String, String> labels, Map.Entry<String, String> wanted) {
    return labels.containsKey(wanted.getKey())
        && (wanted.getValue().isEmpty() || wanted.getValue().equals(labels.get(wanted.getKey())));
  }

  /** Removes a network. Returns false if the leader reports it as in use or not found. */
  private boolean remove(Network network) {
    try {
      var request = RemoveNetworkRequest.newBuilder().setNetworkId(network.getId()).build();
      var _ = swarm.control().removeNetwork(request);
      return true;
    } catch (StatusRuntimeException e) {
      return switch (e.getStatus().getCode()) {
        case FAILED_PRECONDITION, NOT_FOUND -> false;
        default -> throw e;
      };
    }
  }

  private Optional<Instant> until(List<String> values) {
    if (values.size() > 1) {
      throw ApiErrorException.badRequest("more than one until filter specified");
    }
    return values.stream().findFirst().map(this::time);
  }

  /**
   * Parses the {@code until} filter: a Unix time, an RFC 3339 time, or an age such as {@code
   * 1h30m}.
   */
  private Instant time(String text) {
    try {
      if (text.matches("(?:\\d{1,6}[hms])+")) {
        return clock.now().minus(Duration.parse("PT" + text));
      }
      return text.indexOf('T') < 0 ? UnixTimestampCodec.parse("until", text) : Instant.parse(text);
    } catch (DateTimeException e) {
      throw ApiErrorException.badRequest(
          "invalid value for \"until\": '" + text + "' is neither a time nor a duration");
    }
  }
}
