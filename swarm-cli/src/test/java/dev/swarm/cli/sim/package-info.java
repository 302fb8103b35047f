/**
 * Deterministic simulation of a cluster: real managers and workers run in one thread on a virtual
 * clock, and one seed determines the run.
 */
@NullMarked
package dev.swarm.cli.sim;

import org.jspecify.annotations.NullMarked;
