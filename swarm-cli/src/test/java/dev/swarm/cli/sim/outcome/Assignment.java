package dev.swarm.cli.sim.outcome;

import java.time.Duration;
import java.util.Set;

/**
 * What {@code service ps} and {@code service inspect} showed when a task got its node.
 *
 * @param timeout the {@code --reschedule-after} in force
 * @param refusing the drained hosts and, if that value is the service's own, the Ready hosts that
 *     could not take the task
 */
public record Assignment(Duration at, Duration waited, Duration timeout, Set<String> refusing) {}
