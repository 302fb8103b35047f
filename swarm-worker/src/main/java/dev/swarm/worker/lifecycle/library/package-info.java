/** Checks the libraries that a program has packaged with its node. */
@NullMarked
package dev.swarm.worker.lifecycle.library;

import org.jspecify.annotations.NullMarked;
