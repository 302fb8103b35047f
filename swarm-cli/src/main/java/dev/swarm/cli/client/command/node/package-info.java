/** The {@code swarm node} commands. */
@NullMarked
package dev.swarm.cli.client.command.node;

import org.jspecify.annotations.NullMarked;
