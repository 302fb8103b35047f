/**
 * The entry point for a program that embeds a swarm node. All public types here are supported API.
 */
@NullMarked
@PublicApi
package dev.swarm.node;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.NullMarked;
