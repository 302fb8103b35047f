/** Handles requests to drain a node gracefully, and reports a drain's progress. */
@NullMarked
package dev.swarm.core.orchestration.drain;

import org.jspecify.annotations.NullMarked;
