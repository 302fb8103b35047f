/**
 * The sockets and timers that connect {@code core.network.gossip} to Docker Engine's gossip
 * network.
 */
@NullMarked
package dev.swarm.worker.network.gossip;

import org.jspecify.annotations.NullMarked;
