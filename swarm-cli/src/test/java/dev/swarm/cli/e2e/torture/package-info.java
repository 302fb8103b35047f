/**
 * Fault-injection tests on a cluster of real daemons. Clients read and write during the faults, and
 * their history is checked for consistency.
 */
@NullMarked
package dev.swarm.cli.e2e.torture;

import org.jspecify.annotations.NullMarked;
