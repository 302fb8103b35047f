/** The command model, and the input, output and update helpers that commands share. */
@NullMarked
package dev.swarm.cli.client.command.framework;

import org.jspecify.annotations.NullMarked;
