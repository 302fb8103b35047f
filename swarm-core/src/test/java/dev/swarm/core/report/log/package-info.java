/** Tests of the pages of service logs. */
@NullMarked
package dev.swarm.core.report.log;

import org.jspecify.annotations.NullMarked;
