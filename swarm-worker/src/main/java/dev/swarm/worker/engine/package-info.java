/** The interface of task runtimes ({@code Engine}), with base classes and wrappers. */
@NullMarked
package dev.swarm.worker.engine;

import org.jspecify.annotations.NullMarked;
