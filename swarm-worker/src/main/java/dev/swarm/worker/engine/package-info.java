/** The interface of task runtimes ({@code Engine}), with a base class. */
@NullMarked
package dev.swarm.worker.engine;

import org.jspecify.annotations.NullMarked;
