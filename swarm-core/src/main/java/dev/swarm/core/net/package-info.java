/** Value types for host:port addresses and IP subnets. */
@NullMarked
package dev.swarm.core.net;

import org.jspecify.annotations.NullMarked;
