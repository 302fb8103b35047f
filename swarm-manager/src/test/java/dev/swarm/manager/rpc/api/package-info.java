/** Tests of the gRPC services for operators. */
@NullMarked
package dev.swarm.manager.rpc.api;

import org.jspecify.annotations.NullMarked;
