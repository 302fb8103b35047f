/** Validates the daemon's settings and converts them to typed options. */
@NullMarked
package dev.swarm.cli.daemon.options;

import org.jspecify.annotations.NullMarked;
