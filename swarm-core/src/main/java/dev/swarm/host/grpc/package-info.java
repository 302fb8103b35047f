/** Set-up and error texts of gRPC, shared by managers and workers. Requires grpc-core. */
@NullMarked
package dev.swarm.host.grpc;

import org.jspecify.annotations.NullMarked;
