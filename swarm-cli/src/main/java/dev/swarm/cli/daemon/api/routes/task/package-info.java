/** Routes for tasks, and for commands in them. */
@NullMarked
package dev.swarm.cli.daemon.api.routes.task;

import org.jspecify.annotations.NullMarked;
