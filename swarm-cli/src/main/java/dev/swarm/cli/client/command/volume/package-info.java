/** The {@code swarm volume} commands, which manage the named volumes of all nodes. */
@NullMarked
package dev.swarm.cli.client.command.volume;

import org.jspecify.annotations.NullMarked;
