/** Decides how the state of a Docker swarm is adopted. */
@NullMarked
package dev.swarm.core.loop.adopt;

import org.jspecify.annotations.NullMarked;
