/** Finds the tasks that run an outdated build of their image tag. */
@NullMarked
package dev.swarm.core.operation.image;

import org.jspecify.annotations.NullMarked;
