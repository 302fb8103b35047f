/** Requests about cluster volumes. */
@NullMarked
package dev.swarm.core.control.csi;

import org.jspecify.annotations.NullMarked;
