package dev.swarm.core.data.volume;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathGroup;
import dev.swarm.v1.HostPathState;
import docker.swarmkit.v1.Mount;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the groups of a Compose project's services that must run on one node, because they share a
 * written host path or a single volume, or because one is another's sidecar. A deploy stores the
 * groups, because a group's first task may be placed before the other services exist.
 */
public final class HostPathGroups {
  private HostPathGroups() {}

  /**
   * Returns the group of {@code first}, with the nodes that suit all its services. {@code planned}
   * is the state that the deploy will end in.
   */
  public static HostPathGroup plan(Snapshot planned, Service first) {
    List<Service> others =
        HostPaths.of(planned, first)
            .services(planned.services())
            .filter(other -> !other.mode().isGlobal() && !other.id().equals(first.id()))
            .collect(Collectors.toCollection(ArrayList::new));
    List<Service> members = new ArrayList<>(List.of(first));
    for (int i = 0; i < members.size(); i++) {
      Service member = members.get(i);
      List<Service> tied =
          others.stream().filter(other -> areTied(planned, member, other)).toList();
      members.addAll(tied);
      others.removeAll(tied);
    }
    members.sort(Comparator.comparing(Service::name));

    List<Node> nodes = planned.nodes().stream().toList();
    for (Service member : members) {
      HostPathLimits limits = new HostPathRule(planned, member).limits();
      List<VolumeRule.Home> volumes =
          new VolumeRule(planned).needed(member).stream().findFirst().orElse(List.of());
      nodes =
          nodes.stream()
              .filter(node -> VolumeUsers.canRunOn(member, node))
              .filter(node ->
                  limits.limits().stream()
                      .allMatch(limit ->
                          limit.allows(node.id()) || limit.kind() == HostPathLimits.Kind.NOWHERE))
              .filter(node -> volumes.stream().allMatch(home -> home.node().equals(node.id())))
              .toList();
    }
    HostPathGroup.Builder group = HostPathGroup.newBuilder();
    members.forEach(member -> group.addServices(member.name()));
    if (nodes.size() < planned.nodes().size()) {
      nodes.stream().map(node -> node.id().value()).sorted().forEach(group::addNodeIds);
    }
    return group.build();
  }

  private static boolean areTied(Snapshot planned, Service one, Service other) {
    if (isSidecarOf(planned, one, other) || isSidecarOf(planned, other, one)) {
      return true;
    }
    List<HostPathMount> theirs = new HostPathRule(planned, other).mounts();
    for (HostPathMount mine : new HostPathRule(planned, one).mounts()) {
      if (theirs.stream()
          .anyMatch(mount -> mount.overlaps(mine.path()) && (mount.writes() || mine.writes()))) {
        return true;
      }
    }
    return VolumeNames.local(one.template()).stream()
        .map(Mount::getSource)
        .filter(name -> Volumes.isSingle(planned, name))
        .flatMap(name -> Volumes.users(planned, name).stream())
        .anyMatch(user -> user.service().id().equals(other.id()));
  }

  private static boolean isSidecarOf(Snapshot planned, Service sidecar, Service owner) {
    return Sidecars.owner(planned, sidecar)
        .filter(found -> found.id().equals(owner.id()))
        .isPresent();
  }

  /** Returns the stored group of a service, which is empty if there is none. */
  static HostPathGroup find(Snapshot snapshot, Service service) {
    return HostPaths.of(snapshot, service)
        .all()
        .flatMap(state -> state.getGroupsList().stream())
        .filter(group -> group.getServicesList().contains(service.name()))
        .findFirst()
        .orElse(HostPathGroup.getDefaultInstance());
  }

  /**
   * Returns a test for the preferred nodes of a task that no data ties to a node yet. The criteria
   * are, in this order: the node suits the service's group, runs a task of the group, and has the
   * service's host paths. A criterion that no remaining node meets is skipped.
   */
  public static Predicate<Node> preference(Snapshot snapshot, Service service) {
    if (!ProjectLabels.isProject(service.spec().getAnnotations())) {
      return node -> true;
    }
    HostPathGroup group = find(snapshot, service);
    Set<NodeId> best =
        snapshot.nodes().stream()
            .filter(
                node -> node.isActive() && !node.isDown() && VolumeUsers.canRunOn(service, node))
            .map(Node::id)
            .collect(Collectors.toCollection(HashSet::new));
    if (group.getServicesCount() > 1) {
      narrow(best, group.getNodeIdsList().stream().map(NodeId::new).toList());
      narrow(
          best,
          group.getServicesList().stream()
              .flatMap(name -> snapshot.serviceNamed(name).stream())
              .flatMap(other -> HostPathRule.assignedTasks(snapshot, other))
              .map(Task::node)
              .toList());
    }
    for (HostPathMount mount : HostPathMount.of(service.spec())) {
      HostPathState state = HostPaths.of(snapshot, service).get(mount.path());
      Stream.of(HostPathContent.PATH_DATA, HostPathContent.PATH_SPECIAL, HostPathContent.PATH_EMPTY)
          .forEach(content -> narrow(best, HostPaths.nodesWith(state, content)));
    }
    return node -> best.contains(node.id());
  }

  private static void narrow(Set<NodeId> nodes, List<NodeId> better) {
    if (!Collections.disjoint(nodes, better)) {
      nodes.retainAll(Set.copyOf(better));
    }
  }
}
