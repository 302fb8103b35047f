/** Decides whether an operation is done, has failed or still waits, for every client. */
@NullMarked
package dev.swarm.core.progress;

import org.jspecify.annotations.NullMarked;
