/**
 * The embeddable node agent, which receives task assignments from a manager and runs them on an
 * engine.
 */
@NullMarked
package dev.swarm.worker;

import org.jspecify.annotations.NullMarked;
