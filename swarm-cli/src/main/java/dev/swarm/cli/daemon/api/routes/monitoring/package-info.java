/** Routes for health, alerts, resource usage and predictions. */
@NullMarked
package dev.swarm.cli.daemon.api.routes.monitoring;

import org.jspecify.annotations.NullMarked;
