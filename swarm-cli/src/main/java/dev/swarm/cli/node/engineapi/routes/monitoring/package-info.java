/** Routes for health, alerts, resource usage and predictions. */
@NullMarked
package dev.swarm.cli.node.engineapi.routes.monitoring;

import org.jspecify.annotations.NullMarked;
