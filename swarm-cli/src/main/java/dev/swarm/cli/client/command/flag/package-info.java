/** Parses command lines and flag values such as numbers, sizes and durations. */
@NullMarked
package dev.swarm.cli.client.command.flag;

import org.jspecify.annotations.NullMarked;
