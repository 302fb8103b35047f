package dev.swarm.core.control.volume;

import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.model.HostPath;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the host paths that a project's services reach before a request, and no longer after it.
 */
public record HostPathLosses(Snapshot before, Snapshot after) {
  /** Returns the first path that the service's constraints now separate from its data. */
  public Optional<String> firstLeft(Service service) {
    return new HostPathRule(after, service)
        .mounts().stream()
            .filter(mount -> left(service, mount).isPresent())
            .map(HostPathMount::path)
            .findFirst();
  }

  List<DataGate.Loss> of(Service service) {
    List<DataGate.Loss> losses = new ArrayList<>();
    for (HostPathMount mount : new HostPathRule(after, service).mounts()) {
      left(service, mount)
          .map(node -> describeLeft(service, mount, node))
          .ifPresent(text -> losses.add(new DataGate.Loss(mount.path(), false, text)));
    }
    Service old = before.services().get(service.id());
    if (old == null) {
      return losses;
    }
    HostPathRule was = new HostPathRule(before, old);
    for (HostPathMount mount : was.mounts()) {
      if (mount.writes()
          && HostPathMount.binds(service.spec().getTask())
              .noneMatch(kept -> kept.overlaps(mount.path()))) {
        was.writtenOn(mount).stream()
            .filter(before.nodes()::contains)
            .map(node ->
                "service %s no longer mounts host path %s, which keeps its data on node %s."
                    .formatted(service.name(), mount.path(), before.nodeName(node)))
            .forEach(text -> losses.add(new DataGate.Loss(mount.path(), true, text)));
      }
    }
    return losses;
  }

  private String describeLeft(Service service, HostPathMount mount, NodeId node) {
    String cause =
        before.nodes().contains(node)
            ? "the constraints of service %s exclude node %s, which has host path %s."
            : "service %s stops waiting for the removed node %s, which had host path %s.";
    return cause.formatted(service.name(), before.nodeName(node), mount.path())
        + " Its tasks start without that data, unless you have copied it to their node.";
  }

  private Optional<NodeId> left(Service service, HostPathMount mount) {
    HostPathRule rule = new HostPathRule(after, service);
    List<NodeId> reached = rule.limit(mount).homes();
    List<NodeId> data = rule.writtenOn(mount);
    if (data.isEmpty()) {
      data = rule.dataNodes(mount);
      if (!Collections.disjoint(data, reached)) {
        return Optional.empty();
      }
    }
    List<NodeId> reachedBefore =
        before
            .services()
            .find(service.id())
            .map(old -> new HostPathRule(before, old))
            .filter(was -> was.mounts().contains(mount))
            .map(was -> was.limit(mount).homes())
            .orElse(data);
    return data.stream()
        .filter(node -> reachedBefore.contains(node) && !reached.contains(node))
        .findFirst();
  }

  /** Returns the paths that leave with a removed node, also of projects that are down. */
  List<DataGate.Loss> ofRemoved(Node node) {
    return after.table(StoredKinds.HOST_PATHS).stream()
        .sorted(Comparator.comparing(HostPath::id))
        .map(HostPath::state)
        .filter(state -> !HostPathRule.isSpecial(state))
        .filter(state ->
            state.getUsesList().stream().anyMatch(use -> use.getNodeId().equals(node.id().value())))
        .map(state ->
            new DataGate.Loss(
                state.getPath(),
                false,
                "host path %s of project %s leaves the swarm with node %s. Its tasks wait until you restore it on another node, or choose a node with a constraint."
                    .formatted(state.getPath(), state.getStack(), node.name())))
        .toList();
  }
}
