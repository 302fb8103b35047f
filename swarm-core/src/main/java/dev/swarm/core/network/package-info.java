/** What connects tasks: addresses, DNS, gossip, routes and the kernel's rules. */
@NullMarked
package dev.swarm.core.network;

import org.jspecify.annotations.NullMarked;
