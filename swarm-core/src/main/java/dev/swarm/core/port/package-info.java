/**
 * Interfaces (hexagonal-architecture ports) to the clock, event loop, ID generator, Raft log and
 * agent connections.
 */
@NullMarked
package dev.swarm.core.port;

import org.jspecify.annotations.NullMarked;
