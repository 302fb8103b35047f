/**
 * Selects the daemon for a client: from flags, variables, a credential file or a stored context.
 */
@NullMarked
package dev.swarm.cli.connection.context;

import org.jspecify.annotations.NullMarked;
