package dev.swarm.manager.rpc.access;

import dev.swarm.core.auth.Role;

/**
 * The users who may call a gRPC method.
 *
 * @param role the lowest role that may call it
 * @param audited whether the audit log records every call, not only the denied ones
 */
public record MethodAccess(Role role, boolean audited) {}
