/** The {@code swarm compose} commands. */
@NullMarked
package dev.swarm.cli.client.command.compose;

import org.jspecify.annotations.NullMarked;
