/** Property and scenario tests of the orchestrator. */
@NullMarked
package dev.swarm.core.orchestrator;

import org.jspecify.annotations.NullMarked;
