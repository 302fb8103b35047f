/** Collects health data from all managers, which {@code dev.swarm.core.health} evaluates. */
@NullMarked
package dev.swarm.manager.report.health;

import org.jspecify.annotations.NullMarked;
