/**
 * Allocates subnets, VXLAN IDs, IP addresses and gossip keys. Free values are derived from the
 * stored objects.
 */
@NullMarked
package dev.swarm.core.allocator;

import org.jspecify.annotations.NullMarked;
