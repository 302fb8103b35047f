/** What operators see: problems, alerts, usage and previews. */
@NullMarked
package dev.swarm.core.report;

import org.jspecify.annotations.NullMarked;
