/** Runs the tasks that are assigned to this node, and keeps their records. */
@NullMarked
package dev.swarm.worker.agent.task;

import org.jspecify.annotations.NullMarked;
