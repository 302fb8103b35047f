/** Builds, pulls and pushes a project's images. */
@NullMarked
package dev.swarm.compose.build;

import org.jspecify.annotations.NullMarked;
