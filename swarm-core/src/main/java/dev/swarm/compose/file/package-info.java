/** Loads, merges and validates Compose files, and converts them into specs. */
@NullMarked
package dev.swarm.compose.file;

import org.jspecify.annotations.NullMarked;
