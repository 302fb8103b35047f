/** The {@code swarm task} commands, and the task list that the {@code ps} commands share. */
@NullMarked
package dev.swarm.cli.client.command.task;

import org.jspecify.annotations.NullMarked;
