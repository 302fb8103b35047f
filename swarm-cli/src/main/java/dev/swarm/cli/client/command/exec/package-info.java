/** The {@code swarm exec} command. */
@NullMarked
package dev.swarm.cli.client.command.exec;

import org.jspecify.annotations.NullMarked;
