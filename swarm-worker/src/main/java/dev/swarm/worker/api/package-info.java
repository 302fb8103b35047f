/** The requests, status types and exceptions of the node API. All types here are supported. */
@NullMarked
@PublicApi
package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.NullMarked;
