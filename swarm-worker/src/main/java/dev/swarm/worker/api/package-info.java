/** The requests, status types and exceptions for embedding a swarm node. All are supported API. */
@NullMarked
@PublicApi
package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.NullMarked;
