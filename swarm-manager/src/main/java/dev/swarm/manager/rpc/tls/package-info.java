/** TLS, caller authentication and authorization on the manager's gRPC port. */
@NullMarked
package dev.swarm.manager.rpc.tls;

import org.jspecify.annotations.NullMarked;
