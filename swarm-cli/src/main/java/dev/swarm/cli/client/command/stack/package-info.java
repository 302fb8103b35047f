/** The {@code swarm stack} commands. */
@NullMarked
package dev.swarm.cli.client.command.stack;

import org.jspecify.annotations.NullMarked;
