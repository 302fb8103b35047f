/** Configures a node's use of Docker Engine and overlay networks. */
@NullMarked
@PublicApi
package dev.swarm.worker.runtime;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.NullMarked;
