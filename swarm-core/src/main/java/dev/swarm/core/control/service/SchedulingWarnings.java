package dev.swarm.core.control.service;

import dev.swarm.core.api.Privilege;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.PlacementRules;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Warns about a placement rule or container option that keeps a service off every node. */
public final class SchedulingWarnings {
  private SchedulingWarnings() {}

  /**
   * Returns the warnings for a service that was created or updated.
   *
   * @param nodes the cluster's nodes; only called if the service needs privileges
   * @param exists whether a service with a given name exists
   */
  public static List<String> of(
      ServiceSpec spec, Supplier<List<Node>> nodes, Predicate<String> exists) {
    String name = spec.getAnnotations().getName();
    List<String> warnings = new ArrayList<>();
    Set<Privilege> needed = ContainerOption.privilegesIn(spec.getAnnotations(), spec.getTask());
    if (!needed.isEmpty() && nodes.get().stream().noneMatch(node -> allows(node, needed))) {
      warnings.add(
          "the tasks of service %s stay pending until a node's daemon has --%s %s"
              .formatted(
                  name,
                  Privilege.DAEMON_OPTION,
                  needed.stream().map(Privilege::key).collect(Collectors.joining(","))));
    }
    PlacementRules rules = PlacementRules.of(spec.getAnnotations());
    // A stack's services are created one by one, so the other service may be next.
    for (String target : rules.stack().isEmpty() ? rules.with() : List.<String>of()) {
      if (!exists.test(target)) {
        warnings.add(
            "service %s runs no tasks until service %s, which --with names, exists"
                .formatted(name, target));
      }
    }
    return warnings;
  }

  /** Whether the node's daemon allows all of the privileges. */
  public static boolean allows(Node node, Set<Privilege> needed) {
    return node.description().getEngine().getPluginsList().stream()
        .filter(plugin -> plugin.getType().equals(Privilege.PLUGIN_TYPE))
        .flatMap(plugin -> Privilege.withKey(plugin.getName()).stream())
        .toList()
        .containsAll(needed);
  }
}
