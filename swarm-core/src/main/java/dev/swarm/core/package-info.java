/**
 * Holds {@link PublicApi}, which marks the supported Java API. The subpackages hold the cluster
 * state and the orchestration logic.
 */
@NullMarked
@PublicApi
package dev.swarm.core;

import org.jspecify.annotations.NullMarked;
