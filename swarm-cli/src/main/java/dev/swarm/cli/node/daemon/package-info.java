/** The running daemon: a {@code SwarmNode} with its API servers, signals and service manager. */
@NullMarked
package dev.swarm.cli.node.daemon;

import org.jspecify.annotations.NullMarked;
