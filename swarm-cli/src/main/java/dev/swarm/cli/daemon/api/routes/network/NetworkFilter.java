package dev.swarm.cli.daemon.api.routes.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.QueryFilters;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.ListTasksRequest;
import docker.swarmkit.v1.Network;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Applies a client's network list filters to swarm networks. As in Engine 29, any part of a name
 * matches.
 *
 * @param used IDs of the networks that services or tasks use; only set for the dangling filter
 */
record NetworkFilter(QueryFilters filters, Optional<Boolean> dangling, Set<String> used) {
  private static final Set<String> FILTERS =
      Set.of("dangling", "driver", "id", "label", "name", "scope", "type");
  private static final List<String> SWARM_FIELDS = List.of("driver", "id", "scope");

  static NetworkFilter of(ApiExchange apiExchange, LeaderGrpcClient swarm, boolean isManager) {
    QueryFilters filters = QueryFilters.of(apiExchange, FILTERS);
    Optional<Boolean> dangling = dangling(filters.get("dangling"));
    return new NetworkFilter(
        filters, dangling, isManager && dangling.isPresent() ? used(swarm) : Set.of());
  }

  /** Parses the {@code dangling} filter. Returns empty if it is unset, or both true and false. */
  private static Optional<Boolean> dangling(List<String> asked) {
    Set<Boolean> wanted = new HashSet<>();
    for (String value : asked) {
      wanted.add(
          switch (value) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            default ->
                throw ApiErrorException.badRequest(
                    "invalid dangling filter: '" + value + "', must be true or false");
          });
    }
    return wanted.size() == 1 ? wanted.stream().findFirst() : Optional.empty();
  }

  private static Set<String> used(LeaderGrpcClient swarm) {
    Set<String> ids = new HashSet<>();
    swarm
        .control()
        .listServices(ListServicesRequest.getDefaultInstance())
        .getServicesList()
        .forEach(service ->
            service
                .getSpec()
                .getTask()
                .getNetworksList()
                .forEach(network -> ids.add(network.getTarget())));
    swarm
        .control()
        .listTasks(ListTasksRequest.getDefaultInstance())
        .getTasksList()
        .forEach(task ->
            task.getNetworksList().forEach(attachment -> ids.add(attachment.getNetwork().getId())));
    return ids;
  }

  boolean matches(Network network) {
    Map<String, String> labels = network.getSpec().getAnnotations().getLabelsMap();
    String name = network.getSpec().getAnnotations().getName();
    String driver = network.getDriverState().getName();
    return !NetworkRoutes.isPredefined(network)
        && any("name", part -> hasPart(name, part))
        && any("id", network.getId()::startsWith)
        && any("driver", driver::equals)
        && any("scope", "swarm"::equals)
        && any("type", "custom"::equals)
        && dangling.map(wanted -> wanted != used.contains(network.getId())).orElse(true)
        && filters.pairs("label").entrySet().stream()
            .allMatch(label ->
                labels.containsKey(label.getKey())
                    && (label.getValue().isEmpty()
                        || label.getValue().equals(labels.get(label.getKey()))));
  }

  /** Of a regular expression's syntax, only the anchors apply, so no filter can be slow. */
  private static boolean hasPart(String name, String part) {
    return ("^" + name + "$").contains(part);
  }

  /**
   * Returns whether the client filters by driver, ID or scope, for which the container engine has
   * different values than the swarm.
   */
  boolean usesSwarmFields() {
    return SWARM_FIELDS.stream().anyMatch(filters::has);
  }

  /**
   * Returns the filters that the container engine can apply to swarm networks: all except driver,
   * ID and scope.
   */
  QueryFilters withoutSwarmFields() {
    QueryFilters rest = filters;
    for (String name : SWARM_FIELDS) {
      rest = rest.with(name, List.of());
    }
    return rest;
  }

  /** Returns whether a swarm network's JSON passes the driver, ID and scope filters. */
  boolean matchesSwarmFields(JsonNode network) {
    return any("id", network.path("Id").asText()::startsWith)
        && any("driver", network.path("Driver").asText()::equals)
        && any("scope", "swarm"::equals);
  }

  private boolean any(String filter, Predicate<String> matches) {
    List<String> wanted = filters.get(filter);
    return wanted.isEmpty() || wanted.stream().anyMatch(matches);
  }
}
