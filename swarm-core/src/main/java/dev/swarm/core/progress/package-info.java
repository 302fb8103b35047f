/** Decides for every client whether a rollout or another operation is done. */
@NullMarked
package dev.swarm.core.progress;

import org.jspecify.annotations.NullMarked;
