/** Calls the C library. */
@NullMarked
package dev.swarm.worker.libc;

import org.jspecify.annotations.NullMarked;
