/** Checks the health of a swarm that has alert receivers, and calls their webhooks. */
@NullMarked
package dev.swarm.manager.report.alert;

import org.jspecify.annotations.NullMarked;
