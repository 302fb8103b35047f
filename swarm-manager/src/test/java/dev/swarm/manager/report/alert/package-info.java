/** Tests of alert delivery. */
@NullMarked
package dev.swarm.manager.report.alert;

import org.jspecify.annotations.NullMarked;
