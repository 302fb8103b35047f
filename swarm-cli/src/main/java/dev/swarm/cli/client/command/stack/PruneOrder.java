package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Selects the pruned services that a deploy with {@code --rollback-on-failure} removes last. A
 * rollback would create such a service again on any node, away from its data.
 */
final class PruneOrder {
  private PruneOrder() {}

  /** Returns the pruned services that write data, unless another takes over a port or volume. */
  static List<JsonNode> removedLast(StackPlan plan) {
    Set<String> takenOver = new HashSet<>();
    for (StackPlan.Service service : plan.services()) {
      Set<String> added = claims(service.spec());
      service.current().ifPresent(old -> added.removeAll(claims(old.path("Spec"))));
      takenOver.addAll(added);
    }
    return plan.pruned().stream()
        .filter(service -> !storage(service.path("Spec")).isEmpty())
        .filter(service -> Collections.disjoint(claims(service.path("Spec")), takenOver))
        .toList();
  }

  /** Returns the storage and published ports, which two services must not use concurrently. */
  private static Set<String> claims(JsonNode spec) {
    Set<String> claims = new HashSet<>(storage(spec));
    for (JsonNode port : spec.at("/EndpointSpec/Ports")) {
      if (port.path("PublishedPort").asLong() > 0) {
        claims.add("port " + port.path("PublishedPort") + port.path("Protocol").asText());
      }
    }
    return claims;
  }

  private static Set<String> storage(JsonNode spec) {
    return spec.at("/TaskTemplate/ContainerSpec/Mounts")
        .valueStream()
        .filter(mount -> mount.has("Source") && !mount.path("ReadOnly").asBoolean())
        .map(mount -> "mount " + mount.path("Source").asText())
        .collect(Collectors.toSet());
  }
}
