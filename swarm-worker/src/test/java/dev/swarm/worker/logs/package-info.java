@NullMarked
package dev.swarm.worker.logs;

import org.jspecify.annotations.NullMarked;
