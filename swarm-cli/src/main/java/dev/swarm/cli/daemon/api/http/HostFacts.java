package dev.swarm.cli.daemon.api.http;

/** The name and size of this machine, at one moment. */
public record HostFacts(String hostname, int processors, long memoryBytes) {}
