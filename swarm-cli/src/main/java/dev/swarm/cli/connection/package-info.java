/**
 * A minimal HTTP/1.1 and JSON client for a daemon's API. The command-line client and the daemon
 * share it, so its only library is Jackson.
 */
@NullMarked
package dev.swarm.cli.connection;

import org.jspecify.annotations.NullMarked;
