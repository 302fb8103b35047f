/**
 * Opens a node's engines and its overlay networking. Only {@code DockerRuntime} is supported API.
 */
@NullMarked
@PublicApi
package dev.swarm.worker.runtime;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.NullMarked;
