/** Reads this host's network configuration. */
@NullMarked
package dev.swarm.host.net;

import org.jspecify.annotations.NullMarked;
