/** Tests that need no server. */
@NullMarked
package dev.swarm.cli.daemon.api.routes.monitoring;

import org.jspecify.annotations.NullMarked;
