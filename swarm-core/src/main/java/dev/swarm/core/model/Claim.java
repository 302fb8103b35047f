package dev.swarm.core.model;

/**
 * A generic resource, such as a GPU, that a task holds on its node: either one named resource or a
 * count of discrete units.
 *
 * @param name empty for discrete units
 * @param count the number of units; 1 for a named resource
 */
public record Claim(String kind, String name, int count) {}
