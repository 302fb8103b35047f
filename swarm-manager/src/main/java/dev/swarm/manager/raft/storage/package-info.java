/** Encryption at rest for the Raft log: data keys, their crash-safe file, and encrypted streams. */
@NullMarked
package dev.swarm.manager.raft.storage;

import org.jspecify.annotations.NullMarked;
