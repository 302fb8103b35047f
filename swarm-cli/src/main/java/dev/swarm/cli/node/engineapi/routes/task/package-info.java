/** Routes for tasks, and for commands in them. */
@NullMarked
package dev.swarm.cli.node.engineapi.routes.task;

import org.jspecify.annotations.NullMarked;
