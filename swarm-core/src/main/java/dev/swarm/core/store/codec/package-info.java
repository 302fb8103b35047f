/** Serializes Raft entries and Raft snapshots. */
@NullMarked
package dev.swarm.core.store.codec;

import org.jspecify.annotations.NullMarked;
