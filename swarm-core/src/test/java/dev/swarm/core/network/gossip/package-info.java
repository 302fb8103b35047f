@NullMarked
package dev.swarm.core.network.gossip;

import org.jspecify.annotations.NullMarked;
