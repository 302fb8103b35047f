/**
 * Implementations of the Raft log ({@link dev.swarm.core.base.io.ReplicatedLog}): one on Apache
 * Ratis, which no other package uses, and one in memory for a single manager.
 */
@NullMarked
package dev.swarm.manager.raft;

import org.jspecify.annotations.NullMarked;
