/** Reads this host's network configuration, and forwards its loopback ports. */
@NullMarked
package dev.swarm.host.net;

import org.jspecify.annotations.NullMarked;
