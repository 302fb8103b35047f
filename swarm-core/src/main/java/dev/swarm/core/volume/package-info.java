/** Finds the copies of node-local volumes, and decides where the tasks that write them may run. */
@NullMarked
package dev.swarm.core.volume;

import org.jspecify.annotations.NullMarked;
