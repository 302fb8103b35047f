package dev.swarm.core.data.volume;

import dev.swarm.core.model.HostPath;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Project;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.TableIndex;
import dev.swarm.v1.HeldNames;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the container names that nodes keep in use, so that Docker Compose cannot start a second
 * copy of a deployed project on its data.
 */
public final class ComposeNames {
  /**
   * For how many replicas of a service the container names are reserved. That is enough for a
   * larger service, because Docker Compose starts nothing if it cannot create one container.
   */
  private static final int REPLICAS_MAX = 32;

  private static final TableIndex<Service, Boolean> OF_PROJECTS =
      TableIndex.where(ComposeNames::isOfProject);

  private ComposeNames() {}

  /** Whether a change can alter {@link #byNode}. */
  public static boolean mayChange(Delta delta) {
    return delta.services().stream()
            .flatMap(changed -> Stream.concat(changed.before().stream(), changed.after().stream()))
            .anyMatch(ComposeNames::isOfProject)
        || delta.of(StoredKinds.VOLUMES).stream()
            .anyMatch(copy -> copy.before().isEmpty() || copy.after().isEmpty())
        || !delta.of(StoredKinds.HOST_PATHS).isEmpty()
        || !delta.of(StoredKinds.PROJECTS).isEmpty();
  }

  /** Returns the names for each node that has data of a deployed project. */
  public static Map<NodeId, HeldNames> byNode(Snapshot snapshot) {
    Map<String, List<Service>> projects =
        snapshot
            .services()
            .in(OF_PROJECTS, true)
            .sorted(Comparator.comparing(Service::name))
            .collect(
                Collectors.groupingBy(ComposeNames::projectOf, TreeMap::new, Collectors.toList()));
    if (projects.isEmpty()) {
      return Map.of();
    }
    Map<String, Set<NodeId>> nodesWithData = nodesWithData(snapshot);
    Map<NodeId, HeldNames> held = new TreeMap<>();
    projects.forEach((project, services) -> {
      HeldNames.Builder names = HeldNames.newBuilder();
      services.stream()
          .flatMap(ComposeNames::namesOf)
          .forEach(name -> names.putProjects(name, project));
      for (NodeId node : nodesWithData.getOrDefault(project, Set.of())) {
        held.merge(node, names.build(), (one, other) -> one.toBuilder().mergeFrom(other).build());
      }
    });
    return held;
  }

  private static Map<String, Set<NodeId>> nodesWithData(Snapshot snapshot) {
    Map<String, Set<NodeId>> nodes = new HashMap<>();
    BiConsumer<String, NodeId> add =
        (project, node) -> nodes.computeIfAbsent(project, _ -> new TreeSet<>()).add(node);
    for (NodeVolume copy : snapshot.table(StoredKinds.VOLUMES).values()) {
      Volumes.users(snapshot, copy.name())
          .forEach(user -> add.accept(projectOf(user.service()), copy.node()));
    }
    for (HostPath path : snapshot.table(StoredKinds.HOST_PATHS).values()) {
      path.state()
          .getUsesList()
          .forEach(use -> add.accept(path.state().getStack(), new NodeId(use.getNodeId())));
    }
    for (Project project : snapshot.table(StoredKinds.PROJECTS).values()) {
      if (project.state().hasDirectory()) {
        add.accept(project.id(), new NodeId(project.state().getDirectory().getNodeId()));
      }
    }
    return nodes;
  }

  /** Version 1 of Docker Compose joins the parts with underscores. */
  private static Stream<String> namesOf(Service service) {
    ServiceSpec spec = service.spec();
    String custom = spec.getAnnotations().getLabelsOrDefault(ExecLabels.CONTAINER_NAME, "");
    if (!custom.isEmpty()) {
      return Stream.of(custom);
    }
    String project = projectOf(service);
    String name = ServiceNames.shortName(spec.getAnnotations());
    boolean writes =
        spec.getTask().getContainer().getMountsList().stream()
            .anyMatch(mount -> !mount.getReadonly());
    return IntStream.rangeClosed(
            1, Math.clamp(StoppedServices.startedReplicas(spec), 1, REPLICAS_MAX))
        .mapToObj(Integer::toString)
        .flatMap(number ->
            (writes ? Stream.of("-", "_") : Stream.of("-"))
                .map(separator -> String.join(separator, project, name, number)));
  }

  /** A job of {@code compose run} may outlast its project, and Docker Compose has no such name. */
  private static boolean isOfProject(Service service) {
    return ProjectLabels.isProject(service.spec().getAnnotations())
        && service.spec().getTask().hasContainer()
        && !ProjectLabels.isRun(service.spec());
  }

  private static String projectOf(Service service) {
    return StackLabel.of(service.spec().getAnnotations());
  }
}
