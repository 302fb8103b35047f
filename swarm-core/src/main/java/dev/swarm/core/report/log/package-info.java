/** Selects, orders and pages the service logs that a person reads. */
@NullMarked
package dev.swarm.core.report.log;

import org.jspecify.annotations.NullMarked;
