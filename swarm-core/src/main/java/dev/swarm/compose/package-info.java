/** Reads Compose files into the specs of a stack. */
@NullMarked
package dev.swarm.compose;

import org.jspecify.annotations.NullMarked;
