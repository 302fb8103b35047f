/**
 * The fleet benchmark's load generator: a separate JVM with simulated agents that report task
 * states without running containers.
 */
@NullMarked
package dev.swarm.cli.e2e.fleet.agents;

import org.jspecify.annotations.NullMarked;
