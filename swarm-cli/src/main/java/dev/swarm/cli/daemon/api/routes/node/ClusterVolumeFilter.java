package dev.swarm.cli.daemon.api.routes.node;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.QueryFilters;
import dev.swarm.core.control.ListFilters;
import dev.swarm.core.model.spec.PluginName;
import docker.swarmkit.v1.Volume;
import docker.swarmkit.v1.VolumeSpec;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Applies a client's volume list filters to cluster volumes. */
final class ClusterVolumeFilter {
  private static final Set<String> FILTERS = Set.of("dangling", "driver", "label", "name");

  private ClusterVolumeFilter() {}

  static Predicate<Volume> of(ApiExchange exchange) {
    QueryFilters filters = QueryFilters.of(exchange, FILTERS);
    // Scripts delete dangling volumes, and a stopped service still needs its cluster volume.
    if (filters.get("dangling").stream().anyMatch(ClusterVolumeFilter::isTrue)) {
      return _ -> false;
    }
    List<String> drivers = filters.get("driver").stream().map(PluginName::normalize).toList();
    List<String> names = filters.get("name");
    return volume -> {
      VolumeSpec spec = volume.getSpec();
      // Of a regular expression's syntax, only the anchors apply, so no filter can be slow.
      String name = "^" + spec.getAnnotations().getName() + "$";
      return (names.isEmpty() || names.stream().anyMatch(name::contains))
          && ListFilters.in(drivers, PluginName.normalize(spec.getDriver().getName()))
          && ListFilters.labels(filters.pairs("label"), spec.getAnnotations().getLabelsMap());
    };
  }

  private static boolean isTrue(String dangling) {
    return switch (dangling) {
      case "true", "1" -> true;
      case "false", "0" -> false;
      default ->
          throw ApiErrorException.badRequest(
              "invalid dangling filter: '" + dangling + "', must be true or false");
    };
  }
}
