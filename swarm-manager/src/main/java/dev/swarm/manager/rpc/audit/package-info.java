/** The audit log: one JSON line for each change, exec and denied call. */
@NullMarked
package dev.swarm.manager.rpc.audit;

import org.jspecify.annotations.NullMarked;
