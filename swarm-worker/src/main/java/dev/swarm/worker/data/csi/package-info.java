/** Mounts cluster volumes, and calls their CSI drivers for the leader. */
@NullMarked
package dev.swarm.worker.data.csi;

import org.jspecify.annotations.NullMarked;
