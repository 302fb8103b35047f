/** The agent: its session with a manager, and the tasks that it runs. */
@NullMarked
package dev.swarm.worker.agent;

import org.jspecify.annotations.NullMarked;
