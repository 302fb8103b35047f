/**
 * The control loop, which turns requests and controller plans into Raft entries, and applies
 * committed entries to the cluster state.
 */
@NullMarked
package dev.swarm.manager.loop;

import org.jspecify.annotations.NullMarked;
