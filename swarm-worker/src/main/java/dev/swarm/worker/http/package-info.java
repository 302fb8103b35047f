/** HTTP server support for Docker's clients and Docker Engine. Requires Jetty. */
@NullMarked
package dev.swarm.worker.http;

import org.jspecify.annotations.NullMarked;
