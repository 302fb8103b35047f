/** The health report and the diagnosis, as the Java API returns them. */
@NullMarked
package dev.swarm.core.health;

import org.jspecify.annotations.NullMarked;
