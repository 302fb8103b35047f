/**
 * The parts of Compose projects that the CLI and the Java client share, and that are not part of
 * the API.
 */
@NullMarked
package dev.swarm.compose.internal;

import org.jspecify.annotations.NullMarked;
