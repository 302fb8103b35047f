package dev.swarm.cli.daemon.api.routes.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.QueryFilters;
import dev.swarm.cli.daemon.api.http.UnixTimestampCodec;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmOperations;
import dev.swarm.core.api.Clock;
import docker.swarmkit.v1.ListNetworksRequest;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.RemoveNetworkRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Serves {@code /networks/prune}, which removes unused swarm networks and unused local networks.
 */
public final class NetworkPruneRoute {
  private static final Set<String> FILTERS = Set.of("label", "label!", "until");

  private final LeaderGrpcClient swarm;
  private final LocalSwarmOperations node;
  private final Optional<LocalEngineClient> engine;
  private final Clock clock;

  public NetworkPruneRoute(
      LeaderGrpcClient swarm,
      LocalSwarmOperations node,
      Optional<LocalEngineClient> engine,
      Clock clock) {
    this.swarm = swarm;
    this.node = node;
    this.engine = engine;
    this.clock = clock;
  }

  public void prune(ApiExchange apiExchange) throws IOException {
    QueryFilters filters = QueryFilters.of(apiExchange, FILTERS);
    Optional<Instant> until = until(filters.get("until"));
    if (engine.isPresent() && !node.status().controlAvailable()) {
      apiExchange.proxyToEngine();
      return;
    }
    ArrayNode deleted = JsonNodeFactory.instance.arrayNode();
    if (engine.isPresent()) {
      if (filters.get("label!").isEmpty()) {
        JsonNode report = engine.get().post(target(apiExchange, filters));
        report.path("NetworksDeleted").forEach(deleted::add);
      } else {
        pruneIndividually(engine.get(), filters, until).forEach(deleted::add);
      }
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
   * Returns the URL that prunes the container engine's local networks. It sets a {@code label!}
   * filter for swarm networks, which are removed from the engine when their last container goes.
   */
  private static String target(ApiExchange apiExchange, QueryFilters filters) {
    return apiExchange.request().getHttpURI().getPath()
        + "?filters="
        + filters.with("label!", List.of(dev.swarm.core.model.Network.ID_LABEL)).encoded();
  }

  /**
   * Removes the matching local networks one by one, and returns their names. Docker Engine's prune
   * keeps only networks that match all {@code label!} filters, so it cannot exclude both the
   * client's labels and the local instances of swarm networks.
   */
  private static List<String> pruneIndividually(
      LocalEngineClient engine, QueryFilters filters, Optional<Instant> until) {
    List<String> deleted = new ArrayList<>();
    QueryFilters unused = new QueryFilters(Map.of("dangling", List.of("true")));
    for (JsonNode local : engine.get("/networks?filters=" + unused.encoded())) {
      if (isPrunable(local, filters, until) && removeLocal(engine, local.path("Id").asText())) {
        deleted.add(local.path("Name").asText());
      }
    }
    return deleted;
  }

  /** Removes a local network. As in Docker's prune, a network that cannot be removed is skipped. */
  private static boolean removeLocal(LocalEngineClient engine, String id) {
    try {
      engine.delete("/networks/" + EngineNetworkLookup.escaped(id));
      return true;
    } catch (ApiErrorException e) {
      if (e.status() == 503) {
        throw e;
      }
      return false;
    }
  }

  private static boolean isPrunable(JsonNode local, QueryFilters filters, Optional<Instant> until) {
    Map<String, String> labels = new HashMap<>();
    local.path("Labels").properties().forEach(e -> labels.put(e.getKey(), e.getValue().asText()));
    return EngineNetworkLookup.swarmId(local).isEmpty()
        && !local.path("ConfigOnly").asBoolean()
        && until.map(t -> Instant.parse(local.path("Created").asText()).isBefore(t)).orElse(true)
        && passesLabelFilters(labels, filters);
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
        && passesLabelFilters(labels, filters);
  }

  /** As in Docker, {@code label!} excludes only a network that matches all of its values. */
  private static boolean passesLabelFilters(Map<String, String> labels, QueryFilters filters) {
    List<String> excluded = filters.get("label!");
    return hasAll(labels, filters.get("label"))
        && (excluded.isEmpty() || !hasAll(labels, excluded));
  }

  /** Returns whether the labels contain every given {@code key} or {@code key=value}. */
  private static boolean hasAll(Map<String, String> labels, List<String> wanted) {
    return wanted.stream()
        .map(label -> label.split("=", 2))
        .allMatch(pair ->
            pair.length == 1 ? labels.containsKey(pair[0]) : pair[1].equals(labels.get(pair[0])));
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
