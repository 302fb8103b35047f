package dev.swarm.core.operation.deploy;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.HostPathLimits;
import dev.swarm.core.data.volume.HostPathLimits.Limit;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.StackService;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Rejects a deploy whose host paths need the operator's decision, and warns about doubtful ones.
 */
final class HostPathCheck {
  private HostPathCheck() {}

  /** Checks the state in which the deploy ends. */
  static void run(StagedCluster trial, DeployRequest request) throws RejectedException {
    Snapshot state = trial.snapshot();
    for (StackService wanted : request.getSpec().getServicesList()) {
      Service service = trial.service(StackParts.name(wanted)).orElse(null);
      if (service == null
          || HostPathMount.of(service.spec()).isEmpty()
          || service.mode().slots() == 0) {
        continue;
      }
      HostPathRule rule = new HostPathRule(state, service);
      HostPaths paths = HostPaths.of(state, service);
      // Checks only the paths that have a node, or for which the nodes' answers are stored and no
      // writer may yet create them. For the others, the task waits in the scheduler instead.
      List<Limit> limits =
          rule.forReplica(rule.limits(), new Slot.Replica(1)).limits().stream()
              .filter(limit ->
                  !limit.homes().isEmpty()
                      || (paths.get(limit.mount().path()).getContentsCount() > 0
                          && !awaitsWriter(trial, limit.mount())))
              .toList();
      Refuse.ifPresent(
          new HostPathLimits(limits)
              .obstacle(state)
              .map(node ->
                  Refuse.precondition(
                      "cannot deploy service %s, because it would wait for node %s"
                          .formatted(service.name(), node))));
      for (Limit limit : limits) {
        if (limit.mount().writes()) {
          warning(state, service, limit).ifPresent(trial::warn);
        }
      }
    }
  }

  private static boolean awaitsWriter(StagedCluster trial, HostPathMount mount) {
    return !mount.writes()
        && trial.services().stream()
            .flatMap(service -> HostPathMount.binds(service.spec().getTask()))
            .anyMatch(other -> other.writes() && other.overlaps(mount.path()));
  }

  private static Optional<String> warning(Snapshot state, Service service, Limit limit) {
    HostPaths paths = HostPaths.of(state, service);
    String path = limit.mount().path();
    HostPathState record = paths.get(path);
    List<NodeId> used =
        paths.uses(limit.mount()).stream()
            .map(use -> new NodeId(use.getNodeId()))
            .distinct()
            .toList();
    if (HostPathMount.createdPaths(service.spec().getTask()).contains(path)
        && record.getContentsMap().values().stream()
            .allMatch(HostPathContent.PATH_MISSING::equals)) {
      return Optional.of(
          "no node has read-only host path %s, so the node of service %s creates it as an empty directory, and the service stays on that node."
              .formatted(path, ServiceNames.shortName(service.spec().getAnnotations())));
    }
    if (used.size() > 1) {
      return Optional.of(
          "host path %1$s is split: the project has written it on several nodes. If they have the same files, set the label %2$s=%1$s."
              .formatted(path, ProjectLabels.SHARED_PATHS));
    }
    List<Node> candidates =
        state.nodes().stream()
            .filter(node -> Filters.select(node, service.template().policy()))
            .sorted(Comparator.comparing(Node::name))
            .toList();
    if (candidates.size() < 2
        || service.spec().getAnnotations().containsLabels(ProjectLabels.NODE)) {
      return Optional.empty();
    }
    if (used.isEmpty()) {
      return candidates.stream()
          .filter(node -> content(record, node.id()) == HostPathContent.PATH_UNCHECKED)
          .findFirst()
          .map(node ->
              "cannot check host path %1$s on node %2$s, which is unreachable, too old, or has a remote engine. If the data is there, add the constraint node.hostname==%2$s."
                  .formatted(path, node.name()));
    }
    HostPathContent atHome = content(record, used.getFirst());
    if (!limit.homes().equals(used)
        || (atHome != HostPathContent.PATH_EMPTY && atHome != HostPathContent.PATH_MISSING)) {
      return Optional.empty();
    }
    return candidates.stream()
        .filter(node -> content(record, node.id()) == HostPathContent.PATH_DATA)
        .findFirst()
        .map(node ->
            "host path %1$s is empty on node %2$s, where its services run. To use the data on node %3$s, add the constraint node.hostname==%3$s."
                .formatted(path, state.nodeName(used.getFirst()), node.name()));
  }

  private static HostPathContent content(HostPathState record, NodeId node) {
    return record.getContentsOrDefault(node.value(), HostPathContent.PATH_UNCHECKED);
  }
}
