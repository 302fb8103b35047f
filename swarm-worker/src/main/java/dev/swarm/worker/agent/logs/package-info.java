/** Publishes the logs of this node's tasks to subscribers of the manager's log broker. */
@NullMarked
package dev.swarm.worker.agent.logs;

import org.jspecify.annotations.NullMarked;
