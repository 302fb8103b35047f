/** Tests of Raft membership, role changes and forwarding to the leader. */
@NullMarked
package dev.swarm.manager.raft.members;

import org.jspecify.annotations.NullMarked;
