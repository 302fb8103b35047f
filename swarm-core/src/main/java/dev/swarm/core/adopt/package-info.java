/** Decides how the state of a Docker swarm is adopted. */
@NullMarked
package dev.swarm.core.adopt;

import org.jspecify.annotations.NullMarked;
