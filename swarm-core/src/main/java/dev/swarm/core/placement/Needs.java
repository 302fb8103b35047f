package dev.swarm.core.placement;

import dev.swarm.core.allocator.TaskNetworks;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.spec.TaskPolicy;
import dev.swarm.core.store.Snapshot;

/** The placement requirements of a service's tasks that have the same spec. */
public record Needs(
    ServiceId service,
    TaskPolicy policy,
    TaskNetworks networks,
    Neighbors neighbors,
    boolean system) {
  /** Creates requirements that ignore the rules between services. */
  public Needs(ServiceId service, TaskPolicy policy, TaskNetworks networks) {
    this(service, policy, networks, Neighbors.NONE, false);
  }

  public static Needs of(
      Snapshot snapshot, Service service, TaskPolicy policy, TaskNetworks networks) {
    return new Needs(
        service.id(), policy, networks, Neighbors.of(snapshot, service), service.isSystem());
  }
}
