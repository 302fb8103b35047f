/** Tests of the limits on connections, handshakes, frames and log lines at the manager's port. */
@NullMarked
package dev.swarm.manager.rpc.edge;

import org.jspecify.annotations.NullMarked;
