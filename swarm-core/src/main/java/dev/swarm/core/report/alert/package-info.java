/** Decides which problems are sent to which alert receiver, and when. */
@NullMarked
package dev.swarm.core.report.alert;

import org.jspecify.annotations.NullMarked;
