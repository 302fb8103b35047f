/**
 * Node filters and capacity tracking for task placement. The scheduler uses them for new tasks, and
 * the orchestrator for tasks that already have a node.
 */
@NullMarked
package dev.swarm.core.placement.filter;

import org.jspecify.annotations.NullMarked;
