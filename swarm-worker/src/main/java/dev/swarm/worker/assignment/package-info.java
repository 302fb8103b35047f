/** The tasks, secrets and configs assigned to this node, and how manager messages update them. */
@NullMarked
package dev.swarm.worker.assignment;

import org.jspecify.annotations.NullMarked;
