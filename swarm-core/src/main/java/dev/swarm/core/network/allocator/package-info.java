/**
 * Allocates subnets, VXLAN IDs, IP addresses and gossip keys. Values in use are derived from the
 * stored networks, services, tasks and nodes.
 */
@NullMarked
package dev.swarm.core.network.allocator;

import org.jspecify.annotations.NullMarked;
