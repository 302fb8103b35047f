/** Raft membership, node role changes, and forwarding of calls to the leader. */
@NullMarked
package dev.swarm.manager.raft.members;

import org.jspecify.annotations.NullMarked;
