/** Translates a Compose project into a stack, and plans and runs its deploy. */
@NullMarked
package dev.swarm.compose.project;

import org.jspecify.annotations.NullMarked;
