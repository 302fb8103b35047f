/** Tests of the cluster health report. */
@NullMarked
package dev.swarm.core.report.health;

import org.jspecify.annotations.NullMarked;
