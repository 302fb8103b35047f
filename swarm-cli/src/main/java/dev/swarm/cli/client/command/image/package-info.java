/** The {@code swarm image} commands. */
@NullMarked
package dev.swarm.cli.client.command.image;

import org.jspecify.annotations.NullMarked;
