package dev.swarm.compose;

import dev.swarm.core.constraint.Constraint;
import dev.swarm.core.model.Node;
import dev.swarm.core.port.Reason;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Chooses the platform for which a service's image is built or pushed. */
public final class ProjectPlatforms {
  private ProjectPlatforms() {}

  /** Returns the platform of most available nodes, such as {@code linux/arm64}. */
  public static Optional<String> ofMost(List<Node> nodes) {
    return of(ServiceSpec.getDefaultInstance(), ServiceSpec.getDefaultInstance(), nodes);
  }

  /** Prefers the platform of the deployed image, then that of most eligible nodes. */
  static Optional<String> of(ServiceSpec wanted, ServiceSpec deployed, List<Node> nodes) {
    List<Constraint> constraints = constraints(wanted);
    Map<String, Long> counts =
        nodes.stream()
            .filter(node -> node.isReady() && node.isActive())
            .filter(node -> constraints.stream().allMatch(each -> each.matches(node)))
            .collect(
                Collectors.groupingBy(
                    ProjectImages::platformOf, TreeMap::new, Collectors.counting()));
    return deployed.getTask().getPlacement().getPlatformsList().stream()
        .map(platform -> "linux/" + platform.getArchitecture())
        // While its only node is down, a service keeps its platform.
        .filter(platform -> counts.isEmpty() || counts.containsKey(platform))
        .findFirst()
        .or(
            () ->
                counts.entrySet().stream()
                    .max(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey));
  }

  private static List<Constraint> constraints(ServiceSpec service) {
    try {
      return Constraint.parseAll(service.getTask().getPlacement().getConstraintsList());
    } catch (Constraint.MalformedConstraintException e) {
      throw new ComposeError(Reason.of(e));
    }
  }
}
