/** Tests of rolling host maintenance. */
@NullMarked
package dev.swarm.core.report.maintenance;

import org.jspecify.annotations.NullMarked;
