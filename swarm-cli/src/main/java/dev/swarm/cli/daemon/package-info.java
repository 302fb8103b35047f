/**
 * The running daemon: a {@code SwarmNode} with API servers, signal handling and systemd support.
 */
@NullMarked
package dev.swarm.cli.daemon;

import org.jspecify.annotations.NullMarked;
