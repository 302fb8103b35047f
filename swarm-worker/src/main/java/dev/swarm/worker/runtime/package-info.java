/** The settings of a node's Docker Engine. */
@NullMarked
package dev.swarm.worker.runtime;

import org.jspecify.annotations.NullMarked;
