/** Property tests of snapshots and their serialization. */
@NullMarked
package dev.swarm.core.store;

import org.jspecify.annotations.NullMarked;
