/**
 * Ends calls from outside their services, and connects the two-way streams of clients and agents to
 * the leader's event loops.
 */
@NullMarked
package dev.swarm.manager.rpc.stream;

import org.jspecify.annotations.NullMarked;
