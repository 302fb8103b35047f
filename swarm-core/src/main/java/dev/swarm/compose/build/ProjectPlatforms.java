package dev.swarm.compose.build;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.file.InPlaceFiles;
import dev.swarm.core.base.constraint.Constraint;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.Node;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Chooses the platform for which a service's image is built or pushed. */
public final class ProjectPlatforms {
  private ProjectPlatforms() {}

  /**
   * Returns the platform that is most common among the available nodes, such as {@code
   * linux/arm64}.
   */
  public static Optional<String> ofMost(List<Node> nodes) {
    return of(ServiceSpec.getDefaultInstance(), ServiceSpec.getDefaultInstance(), nodes, Set.of());
  }

  /**
   * Chooses among the eligible nodes that have the service's data, even if they are down, or else
   * among the available ones. Prefers a platform of the deployed image, then that of most nodes.
   */
  public static Optional<String> of(
      ServiceSpec wanted, ServiceSpec deployed, List<Node> nodes, Set<String> nodesWithData) {
    List<Constraint> constraints = constraints(wanted);
    List<Node> eligible =
        nodes.stream()
            .filter(node -> constraints.stream().allMatch(each -> each.matches(node)))
            .toList();
    Map<String, Long> counts = count(eligible, node -> nodesWithData.contains(node.idText()));
    if (counts.isEmpty()) {
      counts = count(eligible, node -> node.isReady() && node.isActive());
    }
    List<String> current =
        deployed.getTask().getPlacement().getPlatformsList().stream()
            .map(platform -> "linux/" + platform.getArchitecture())
            .toList();
    if (current.stream().anyMatch(counts::containsKey)) {
      counts.keySet().retainAll(current);
    }
    if (counts.isEmpty()) {
      // No eligible node is available, so the service keeps its deployed platform.
      return current.stream().findFirst();
    }
    return counts.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
  }

  /** Returns the IDs of the nodes with volumes or directories that a service's replicas need. */
  public static Set<String> nodesWithData(
      ServiceSpec service, ListVolumesResponse listing, Optional<InPlaceFiles> inPlace) {
    if (service.hasGlobal() || service.hasGlobalJob()) {
      return Set.of();
    }
    Set<String> current = new HashSet<>();
    Set<String> unused = new HashSet<>();
    for (Mount mount : service.getTask().getContainer().getMountsList()) {
      String source = mount.getSource();
      for (VolumeCopy copy : listing.getCopiesList()) {
        if (copy.getName().equals(source) && copy.getState() == VolumeCopy.State.CURRENT) {
          current.add(copy.getNodeId());
        } else if (copy.getName().equals(source) && copy.getState() == VolumeCopy.State.UNUSED) {
          unused.add(copy.getNodeId());
        }
      }
      listing.getHostPathsList().stream()
          .filter(path -> path.getPath().equals(source) && !mount.getReadonly())
          .flatMap(path -> path.getUsesList().stream())
          .forEach(use -> current.add(use.getNodeId()));
      inPlace.filter(files -> files.mounts(source)).ifPresent(files -> current.add(files.nodeId()));
    }
    return current.isEmpty() ? unused : current;
  }

  private static Map<String, Long> count(List<Node> nodes, Predicate<Node> included) {
    return nodes.stream()
        .filter(included)
        .collect(
            Collectors.groupingBy(ProjectImages::platformOf, TreeMap::new, Collectors.counting()));
  }

  private static List<Constraint> constraints(ServiceSpec service) {
    try {
      return Constraint.parseAll(service.getTask().getPlacement().getConstraintsList());
    } catch (Constraint.MalformedConstraintException e) {
      throw new ComposeError(Reason.of(e));
    }
  }
}
