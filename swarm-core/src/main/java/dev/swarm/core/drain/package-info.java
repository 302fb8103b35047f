/** Handles requests to drain a node gracefully, and reports a drain's progress. */
@NullMarked
package dev.swarm.core.drain;

import org.jspecify.annotations.NullMarked;
