/** TLS for gRPC connections, shared by managers and workers. Requires Netty. */
@NullMarked
package dev.swarm.host.tls;

import org.jspecify.annotations.NullMarked;
