/**
 * Single-decree Paxos by which machines without a swarm elect the bootstrap node that initializes
 * it.
 */
@NullMarked
package dev.swarm.core.bootstrap;

import org.jspecify.annotations.NullMarked;
