/**
 * Timing wrappers for a manager's components, and the interface that receives the measurements. No
 * wrappers are created if metrics are disabled.
 */
@NullMarked
package dev.swarm.manager.metrics;

import org.jspecify.annotations.NullMarked;
