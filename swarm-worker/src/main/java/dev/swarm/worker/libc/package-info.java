/** Calls the C library. This is the only part of Swarm's libraries that needs Java 25. */
@NullMarked
package dev.swarm.worker.libc;

import org.jspecify.annotations.NullMarked;
