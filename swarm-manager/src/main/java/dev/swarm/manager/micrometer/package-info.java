/**
 * Publishes a manager's metrics to a Micrometer registry. Only this package needs Micrometer, so
 * embedding programs add that dependency only if they want metrics.
 */
@NullMarked
package dev.swarm.manager.micrometer;

import org.jspecify.annotations.NullMarked;
