/** Takes a project over from Docker Compose, and hands it back. */
@NullMarked
package dev.swarm.compose.takeover;

import org.jspecify.annotations.NullMarked;
