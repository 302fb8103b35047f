/** Services that report on the swarm: health, alerts, usage and maintenance. */
@NullMarked
package dev.swarm.manager.report;

import org.jspecify.annotations.NullMarked;
