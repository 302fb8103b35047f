@NullMarked
package dev.swarm.worker.assignment;

import org.jspecify.annotations.NullMarked;
