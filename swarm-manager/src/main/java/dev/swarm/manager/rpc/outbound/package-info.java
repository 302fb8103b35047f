/** Applies the host's settings to a manager's requests to servers outside the swarm. */
@NullMarked
package dev.swarm.manager.rpc.outbound;

import org.jspecify.annotations.NullMarked;
