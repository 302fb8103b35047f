/** The client's files and commands, and their differences from a volume's files. */
@NullMarked
package dev.swarm.compose.local;

import org.jspecify.annotations.NullMarked;
