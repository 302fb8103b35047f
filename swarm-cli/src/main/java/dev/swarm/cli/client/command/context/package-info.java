/**
 * The {@code swarm context} commands, which store the addresses of swarms and the keys for them.
 */
@NullMarked
package dev.swarm.cli.client.command.context;

import org.jspecify.annotations.NullMarked;
