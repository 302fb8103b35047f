package dev.swarm.core.report.health;

/** The Raft term and index of the last entry in a manager's log. */
public record LogPosition(String managerId, String address, long term, long index) {}
