/**
 * Computes the desired kernel state for a node's overlay networks, its difference from the actual
 * state, and the commands that apply the difference.
 */
@NullMarked
package dev.swarm.core.network.kernel;

import org.jspecify.annotations.NullMarked;
