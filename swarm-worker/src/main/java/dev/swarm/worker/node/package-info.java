/** The entry point for a worker-only program. All types here are supported. */
@NullMarked
@PublicApi
package dev.swarm.worker.node;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.NullMarked;
