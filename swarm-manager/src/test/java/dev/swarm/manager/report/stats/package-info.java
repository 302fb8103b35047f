/** Tests of usage collection. */
@NullMarked
package dev.swarm.manager.report.stats;

import org.jspecify.annotations.NullMarked;
