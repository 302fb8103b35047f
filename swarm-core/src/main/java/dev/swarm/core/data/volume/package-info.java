/** Finds the copies of node-local volumes, and decides where the tasks that write them may run. */
@NullMarked
package dev.swarm.core.data.volume;

import org.jspecify.annotations.NullMarked;
