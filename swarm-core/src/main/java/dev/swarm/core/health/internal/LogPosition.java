package dev.swarm.core.health.internal;

import dev.swarm.core.port.ReplicatedLog.Peer;

/** The Raft term and index of the last entry in a manager's log. */
public record LogPosition(Peer manager, long term, long index) {}
