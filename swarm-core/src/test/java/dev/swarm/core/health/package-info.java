/** Tests of the cluster health report. */
@NullMarked
package dev.swarm.core.health;

import org.jspecify.annotations.NullMarked;
