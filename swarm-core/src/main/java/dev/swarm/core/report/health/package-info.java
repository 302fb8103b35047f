/** Rules that turn facts about a cluster into a health report, with a remedy for each problem. */
@NullMarked
package dev.swarm.core.report.health;

import org.jspecify.annotations.NullMarked;
