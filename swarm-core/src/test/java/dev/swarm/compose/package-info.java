/** Tests of Compose files. */
@NullMarked
package dev.swarm.compose;

import org.jspecify.annotations.NullMarked;
