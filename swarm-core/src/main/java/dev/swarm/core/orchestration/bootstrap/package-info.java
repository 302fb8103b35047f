/**
 * Single-decree Paxos by which machines without a swarm elect the bootstrap node that initializes
 * it, and the rules that keep its managers and the peer list in step.
 */
@NullMarked
package dev.swarm.core.orchestration.bootstrap;

import org.jspecify.annotations.NullMarked;
