/** The {@code swarm network} commands. */
@NullMarked
package dev.swarm.cli.client.command.network;

import org.jspecify.annotations.NullMarked;
