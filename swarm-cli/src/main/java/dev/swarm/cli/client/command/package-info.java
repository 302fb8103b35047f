/** Command dispatch, help and shell completion for the client. Subpackages contain the commands. */
@NullMarked
package dev.swarm.cli.client.command;

import org.jspecify.annotations.NullMarked;
