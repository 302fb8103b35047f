package dev.swarm.core.placement;

import dev.swarm.core.allocator.TaskNetworks;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.spec.TaskPolicy;

/** The placement requirements of a service's tasks that have the same spec. */
public record Needs(ServiceId service, TaskPolicy policy, TaskNetworks networks) {}
