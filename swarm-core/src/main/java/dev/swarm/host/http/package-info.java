/** Reads HTTP/1.1 responses, for the clients of the daemon and of the engine. */
@NullMarked
package dev.swarm.host.http;

import org.jspecify.annotations.NullMarked;
