@NullMarked
package dev.swarm.worker.agent.task;

import org.jspecify.annotations.NullMarked;
