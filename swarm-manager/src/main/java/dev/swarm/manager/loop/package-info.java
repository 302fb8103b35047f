/**
 * The control loop, which turns API requests and orchestration decisions into Raft entries, and
 * applies committed entries to the cluster state.
 */
@NullMarked
package dev.swarm.manager.loop;

import org.jspecify.annotations.NullMarked;
