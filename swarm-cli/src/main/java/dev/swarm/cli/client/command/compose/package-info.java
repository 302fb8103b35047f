/** Reads, validates and merges Compose files, and converts them to Engine API requests. */
@NullMarked
package dev.swarm.cli.client.command.compose;

import org.jspecify.annotations.NullMarked;
