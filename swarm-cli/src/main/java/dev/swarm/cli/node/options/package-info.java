/** Validates the daemon's settings and converts them to typed options. */
@NullMarked
package dev.swarm.cli.node.options;

import org.jspecify.annotations.NullMarked;
