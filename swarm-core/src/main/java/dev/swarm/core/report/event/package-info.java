/** Decides what the event history records, keeps and shows. */
@NullMarked
package dev.swarm.core.report.event;

import org.jspecify.annotations.NullMarked;
