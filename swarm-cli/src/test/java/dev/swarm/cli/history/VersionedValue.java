package dev.swarm.cli.history;

public record VersionedValue(long version, String value) {}
