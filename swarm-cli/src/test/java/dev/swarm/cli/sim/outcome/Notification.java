package dev.swarm.cli.sim.outcome;

import java.time.Duration;

/**
 * An alert, or its end, that a receiver accepted.
 *
 * @param taskPending whether {@code swarm service ps} showed a task of the object that no node
 *     could take
 */
public record Notification(
    String receiver,
    String kind,
    String object,
    boolean resolved,
    boolean taskPending,
    Duration at) {}
