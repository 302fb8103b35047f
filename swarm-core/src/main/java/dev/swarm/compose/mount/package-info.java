/** Decides what each of a project's mounts becomes on the swarm. */
@NullMarked
package dev.swarm.compose.mount;

import org.jspecify.annotations.NullMarked;
