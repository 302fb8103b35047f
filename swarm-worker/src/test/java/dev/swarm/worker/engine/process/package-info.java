@NullMarked
package dev.swarm.worker.engine.process;

import org.jspecify.annotations.NullMarked;
