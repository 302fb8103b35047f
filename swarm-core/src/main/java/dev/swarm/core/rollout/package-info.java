/** The identity and the outcome of each version that a service has been given. */
@NullMarked
package dev.swarm.core.rollout;

import org.jspecify.annotations.NullMarked;
