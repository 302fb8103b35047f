/**
 * The decisions of rolling host maintenance: the order of the nodes, and when to continue or stop.
 */
@NullMarked
package dev.swarm.core.report.maintenance;

import org.jspecify.annotations.NullMarked;
