/** Reads and writes YAML values, with their schemas, variables and source positions. */
@NullMarked
package dev.swarm.compose.yaml;

import org.jspecify.annotations.NullMarked;
