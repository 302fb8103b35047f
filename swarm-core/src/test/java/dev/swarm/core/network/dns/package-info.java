@NullMarked
package dev.swarm.core.network.dns;

import org.jspecify.annotations.NullMarked;
