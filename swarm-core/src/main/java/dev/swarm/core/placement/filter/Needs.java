package dev.swarm.core.placement.filter;

import dev.swarm.core.data.volume.HostPathLimits;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.TaskSpec;
import java.util.Optional;

/** The placement requirements of a service's tasks that have the same spec. */
public record Needs(
    ServiceId service,
    TaskPolicy policy,
    TaskNetworks networks,
    Neighbors neighbors,
    boolean system,
    HostPathLimits hostPaths,
    Optional<OutboundBlock> outboundBlock) {
  /** Creates requirements that ignore host paths and drills. */
  public Needs(
      ServiceId service,
      TaskPolicy policy,
      TaskNetworks networks,
      Neighbors neighbors,
      boolean system) {
    this(service, policy, networks, neighbors, system, HostPathLimits.NONE, Optional.empty());
  }

  /** Creates requirements that ignore the rules between services. */
  public Needs(ServiceId service, TaskPolicy policy, TaskNetworks networks) {
    this(service, policy, networks, Neighbors.NONE, false);
  }

  /** Returns requirements that also accept a paused or drained node. */
  public Needs onAnyAvailability() {
    return new Needs(service, policy, networks, neighbors, true, hostPaths, outboundBlock);
  }

  public static Needs of(
      Snapshot snapshot, Service service, TaskPolicy policy, TaskNetworks networks) {
    return of(snapshot, service, service.spec().getTask(), policy, networks);
  }

  /** Returns the requirements of tasks that may have an earlier spec than their service. */
  public static Needs of(
      Snapshot snapshot, Service service, TaskSpec task, TaskPolicy policy, TaskNetworks networks) {
    return new Needs(
        service.id(),
        policy,
        networks,
        Neighbors.of(snapshot, service),
        service.isSystem(),
        new HostPathRule(snapshot, service).limits(task),
        OutboundBlock.of(snapshot, task));
  }
}
