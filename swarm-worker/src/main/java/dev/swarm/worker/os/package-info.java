/** The node's local storage and HTTP server support, with system calls below. */
@NullMarked
package dev.swarm.worker.os;

import org.jspecify.annotations.NullMarked;
