/** The {@code swarm adopt} command. */
@NullMarked
package dev.swarm.cli.client.command.adopt;

import org.jspecify.annotations.NullMarked;
