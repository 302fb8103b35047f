/** Tests of alerts. */
@NullMarked
package dev.swarm.core.report.alert;

import org.jspecify.annotations.NullMarked;
