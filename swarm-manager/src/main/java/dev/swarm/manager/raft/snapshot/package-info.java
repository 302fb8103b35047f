/**
 * Raft snapshots: when to take them, their encrypted files, and their transfer to lagging managers.
 */
@NullMarked
package dev.swarm.manager.raft.snapshot;

import org.jspecify.annotations.NullMarked;
