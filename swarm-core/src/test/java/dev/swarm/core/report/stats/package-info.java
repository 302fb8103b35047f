/** Tests of usage reports. */
@NullMarked
package dev.swarm.core.report.stats;

import org.jspecify.annotations.NullMarked;
