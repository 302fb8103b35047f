/** The {@code swarm user} commands. */
@NullMarked
package dev.swarm.cli.client.command.user;

import org.jspecify.annotations.NullMarked;
