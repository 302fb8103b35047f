/** The {@code swarm secret} and {@code swarm config} commands, which share their code. */
@NullMarked
package dev.swarm.cli.client.command.secret;

import org.jspecify.annotations.NullMarked;
