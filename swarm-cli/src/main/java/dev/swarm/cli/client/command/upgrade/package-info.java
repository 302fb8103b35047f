/** Implements {@code swarm upgrade}, which replaces the nodes' daemons over SSH. */
@NullMarked
package dev.swarm.cli.client.command.upgrade;

import org.jspecify.annotations.NullMarked;
