/**
 * Automatic swarm bootstrap: machines elect one peer to initialize a swarm, and the others join it.
 * The election is in {@link dev.swarm.core.orchestration.bootstrap}; this package adds storage and
 * networking.
 */
@NullMarked
package dev.swarm.node.bootstrap;

import org.jspecify.annotations.NullMarked;
