/** Interfaces to the Raft log and agent connections, and backoff. */
@NullMarked
package dev.swarm.core.base.io;

import org.jspecify.annotations.NullMarked;
