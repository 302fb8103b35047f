/** Property and scenario tests of the orchestrator. */
@NullMarked
package dev.swarm.core.orchestration;

import org.jspecify.annotations.NullMarked;
