/** Where and when a task runs. */
@NullMarked
package dev.swarm.core.placement;

import org.jspecify.annotations.NullMarked;
