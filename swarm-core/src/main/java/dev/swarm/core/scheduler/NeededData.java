package dev.swarm.core.scheduler;

import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.spec.Storage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.volume.VolumeRule;
import dev.swarm.core.volume.VolumeRule.Home;
import java.util.List;

/** Finds the data that a service's next tasks will wait for, also while the service has no task. */
public final class NeededData {
  private NeededData() {}

  /** Returns a list for each replica, without the data that the operator has given up. */
  public static List<List<Home>> of(Snapshot snapshot, VolumeRule rule, Service service) {
    if (!Storage.mountsLocal(service.spec().getTask())) {
      return List.of();
    }
    return rule.homes(service).stream()
        .limit(Math.max(1, service.replicas()))
        .map(
            homes ->
                homes.stream()
                    .filter(home -> !home.inherited() && !rule.isGivenUp(service, home))
                    .filter(
                        home -> keeps(snapshot.nodes().find(home.node()).orElseThrow(), service))
                    .toList())
        .toList();
  }

  private static boolean keeps(Node node, Service service) {
    return !node.isDrained()
        || service.isSystem()
        || node.drain().filter(Drain::keepVolumes).isPresent();
  }
}
