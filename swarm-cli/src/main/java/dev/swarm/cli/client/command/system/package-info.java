/** Commands that report on the daemon, the host and the health of the swarm. */
@NullMarked
package dev.swarm.cli.client.command.system;

import org.jspecify.annotations.NullMarked;
