/** The gRPC services for operators, which adapt requests to the core's commands and queries. */
@NullMarked
package dev.swarm.manager.rpc.api;

import org.jspecify.annotations.NullMarked;
