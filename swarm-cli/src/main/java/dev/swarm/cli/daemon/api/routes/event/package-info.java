/** The event stream, from the leader and the local engine. */
@NullMarked
package dev.swarm.cli.daemon.api.routes.event;

import org.jspecify.annotations.NullMarked;
