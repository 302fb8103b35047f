/** Runs this node's tasks: a pure state machine, the runner that executes it, and task records. */
@NullMarked
package dev.swarm.worker.task;

import org.jspecify.annotations.NullMarked;
