package dev.swarm.core.placement;

import dev.swarm.core.allocator.TaskNetworks;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.spec.TaskPolicy;

/** The placement requirements that the tasks of one template share. */
public record Needs(ServiceId service, TaskPolicy policy, TaskNetworks networks) {}
