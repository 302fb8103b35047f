/** Tests that need no server. */
@NullMarked
package dev.swarm.cli.daemon.api.routes.event;

import org.jspecify.annotations.NullMarked;
