/** Cluster volumes: which task gets which volume, and when it is attached and detached. */
@NullMarked
package dev.swarm.core.data.csi;

import org.jspecify.annotations.NullMarked;
