/** Calls the C library. */
@NullMarked
package dev.swarm.worker.os.libc;

import org.jspecify.annotations.NullMarked;
