/** Authorizes users' gRPC calls by their roles, and audits calls. */
@NullMarked
package dev.swarm.manager.rpc.access;

import org.jspecify.annotations.NullMarked;
