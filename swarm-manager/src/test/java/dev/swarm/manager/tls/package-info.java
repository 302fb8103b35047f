/** Tests of gRPC authentication and authorization. */
@NullMarked
package dev.swarm.manager.tls;

import org.jspecify.annotations.NullMarked;
