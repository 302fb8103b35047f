/** The leader's gRPC service for rolling host maintenance. */
@NullMarked
package dev.swarm.manager.report.maintenance;

import org.jspecify.annotations.NullMarked;
