/**
 * Gives a task that mounts the Docker socket a socket of this daemon instead, so that the task can
 * use the swarm API.
 */
@NullMarked
package dev.swarm.cli.daemon.tasksocket;

import org.jspecify.annotations.NullMarked;
