/** Inputs of the health rules that are not part of the API. */
@NullMarked
package dev.swarm.core.health.internal;

import org.jspecify.annotations.NullMarked;
