/**
 * Judges a simulation run as its user would: from the commands, the replies and what the containers
 * did. {@code OutcomeIndependenceTest} keeps production code and cluster state out of this package.
 */
package dev.swarm.cli.sim.outcome;
