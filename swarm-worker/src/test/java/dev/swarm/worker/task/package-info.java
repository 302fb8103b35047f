@NullMarked
package dev.swarm.worker.task;

import org.jspecify.annotations.NullMarked;
