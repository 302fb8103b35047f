/** Serves the Volumes API, and relays volume data between nodes and clients. */
@NullMarked
package dev.swarm.manager.operation.volume;

import org.jspecify.annotations.NullMarked;
