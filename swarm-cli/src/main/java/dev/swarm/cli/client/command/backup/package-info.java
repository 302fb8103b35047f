/** The {@code swarm backup} and {@code swarm restore} commands. */
@NullMarked
package dev.swarm.cli.client.command.backup;

import org.jspecify.annotations.NullMarked;
