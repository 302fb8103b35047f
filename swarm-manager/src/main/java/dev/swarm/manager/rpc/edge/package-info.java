/**
 * Protects the manager's port from overload by limiting each client's connections, handshakes,
 * frames and log lines. Limits depend on the client's certificate, never on its own claims.
 */
@NullMarked
package dev.swarm.manager.rpc.edge;

import org.jspecify.annotations.NullMarked;
