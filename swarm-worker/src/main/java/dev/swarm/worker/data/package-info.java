/** This node's local volumes, host paths and cluster volumes. */
@NullMarked
package dev.swarm.worker.data;

import org.jspecify.annotations.NullMarked;
