/** Sums the CPU and memory usage that nodes report, by service and by node. */
@NullMarked
package dev.swarm.core.report.stats;

import org.jspecify.annotations.NullMarked;
