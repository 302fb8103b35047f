/** The server side of the {@code swarm} binary: the daemon, Engine API, dashboard and demo. */
@NullMarked
package dev.swarm.cli.node;

import org.jspecify.annotations.NullMarked;
