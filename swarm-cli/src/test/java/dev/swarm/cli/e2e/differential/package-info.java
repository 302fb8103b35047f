/** Runs generated projects under Docker Compose and under Swarm, and compares them. */
@NullMarked
package dev.swarm.cli.e2e.differential;

import org.jspecify.annotations.NullMarked;
