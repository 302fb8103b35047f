/** Applies the host's settings to a manager's requests to servers outside the swarm. */
@NullMarked
package dev.swarm.manager.outbound;

import org.jspecify.annotations.NullMarked;
