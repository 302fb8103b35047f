/** The entry points that read a stack file or a Compose project. */
@NullMarked
package dev.swarm.compose;

import org.jspecify.annotations.NullMarked;
