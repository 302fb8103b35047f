/** The gRPC server and its clients: TLS, authorization, limits and the control API. */
@NullMarked
package dev.swarm.manager.rpc;

import org.jspecify.annotations.NullMarked;
