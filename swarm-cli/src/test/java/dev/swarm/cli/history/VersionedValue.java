package dev.swarm.cli.history;

/** The version and value of an object, as returned to a client by a read. */
public record VersionedValue(long version, String value) {}
