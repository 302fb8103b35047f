package dev.swarm.core.placement.filter;

import dev.swarm.core.base.constraint.Constraint;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.TaskPolicy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A scheduler filter for nodes that meet the service's placement constraints. */
final class ConstraintFilter implements Filter.Selecting {
  @Override
  public boolean concerns(Needs needs) {
    return !needs.policy().constraints().isEmpty();
  }

  @Override
  public boolean selects(Node node, TaskPolicy policy) {
    return firstUnmet(node, policy.constraints()) < 0;
  }

  @Override
  public String unmet(Node node, TaskPolicy policy) {
    return policy.constraints().get(firstUnmet(node, policy.constraints())).text();
  }

  private static int firstUnmet(Node node, List<Constraint> constraints) {
    for (int i = 0; i < constraints.size(); i++) {
      if (!constraints.get(i).matches(node) && !isUndecided(node, constraints.get(i))) {
        return i;
      }
    }
    return -1;
  }

  /**
   * A daemon that starts before its engine knows neither the engine's version nor its labels yet.
   * Its tasks must not be evicted.
   */
  private static boolean isUndecided(Node node, Constraint constraint) {
    return node.description().getEngine().getEngineVersion().isEmpty()
        && node.lacksItsEngine()
        && constraint.isAboutEngine();
  }

  @Override
  public String sentence() {
    return "scheduling constraints not satisfied on %d node%s";
  }

  /**
   * Adds the unmet constraints to the scheduling error, counting only the first that each node
   * fails and naming at most three.
   */
  @Override
  public String explain(int nodes, Supplier<Stream<Node>> which, Needs needs) {
    List<Constraint> constraints = needs.policy().constraints();
    Map<Integer, Integer> failed = new TreeMap<>();
    which.get().forEach(node -> failed.merge(firstUnmet(node, constraints), 1, Integer::sum));
    return Filter.Selecting.super.explain(nodes, which, needs) + named(failed, constraints);
  }

  private static String named(Map<Integer, Integer> failed, List<Constraint> constraints) {
    if (failed.size() <= 1) {
      return failed.keySet().stream()
          .map(i -> ": " + constraints.get(i).text())
          .findAny()
          .orElse("");
    }
    String named =
        failed.entrySet().stream()
            .limit(NAMED_MAX)
            .map(entry -> constraints.get(entry.getKey()).text() + " on " + entry.getValue())
            .collect(Collectors.joining(", ", ": ", ""));
    return failed.size() > NAMED_MAX
        ? named + " and " + (failed.size() - NAMED_MAX) + " more"
        : named;
  }
}
