/** The leader's gRPC service for rolling host maintenance. */
@NullMarked
package dev.swarm.manager.maintenance;

import org.jspecify.annotations.NullMarked;
