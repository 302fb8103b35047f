/** Decides the operator's requests about volumes. */
@NullMarked
package dev.swarm.core.control.volume;

import org.jspecify.annotations.NullMarked;
