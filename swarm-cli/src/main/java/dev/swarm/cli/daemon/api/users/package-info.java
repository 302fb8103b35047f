/** Serves the Engine API to the users from {@code swarm user create}. */
@NullMarked
package dev.swarm.cli.daemon.api.users;

import org.jspecify.annotations.NullMarked;
