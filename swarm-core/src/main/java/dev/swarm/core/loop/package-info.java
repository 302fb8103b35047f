/**
 * The pure part of the control loop. It queues reconcile keys, runs their controllers and collects
 * the plans into the next Raft entry, which the manager then commits.
 */
@NullMarked
package dev.swarm.core.loop;

import org.jspecify.annotations.NullMarked;
