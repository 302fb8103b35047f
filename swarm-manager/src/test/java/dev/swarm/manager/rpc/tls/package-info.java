/** Tests of gRPC authentication and authorization. */
@NullMarked
package dev.swarm.manager.rpc.tls;

import org.jspecify.annotations.NullMarked;
