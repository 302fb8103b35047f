/**
 * The node's overlay data plane: reads the kernel's network configuration and reconciles it with
 * the desired state.
 */
@NullMarked
package dev.swarm.worker.network;

import org.jspecify.annotations.NullMarked;
