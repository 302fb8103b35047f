/**
 * The part of the leader's control loop that does no I/O. It queues the objects to reconcile, such
 * as services and nodes, runs their controllers, and collects the resulting changes into the next
 * Raft entry.
 */
@NullMarked
package dev.swarm.core.loop;

import org.jspecify.annotations.NullMarked;
