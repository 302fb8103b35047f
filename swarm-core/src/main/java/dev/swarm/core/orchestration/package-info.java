/**
 * Reconciles tasks with their service's spec: creates, updates, restarts, evicts and removes them.
 */
@NullMarked
package dev.swarm.core.orchestration;

import org.jspecify.annotations.NullMarked;
