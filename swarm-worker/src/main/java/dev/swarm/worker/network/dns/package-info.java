/**
 * The DNS server for a node's containers. It listens on the node's address on each overlay network,
 * resolves swarm names and forwards all other queries.
 */
@NullMarked
package dev.swarm.worker.network.dns;

import org.jspecify.annotations.NullMarked;
