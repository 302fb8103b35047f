/** Carries out the leader's requests to list, remove, copy, export and import volumes. */
@NullMarked
package dev.swarm.worker.data.volume;

import org.jspecify.annotations.NullMarked;
