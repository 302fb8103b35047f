/** Tests of the event history. */
@NullMarked
package dev.swarm.core.report.event;

import org.jspecify.annotations.NullMarked;
