/** An in-memory cluster for testing engines and other programs that embed Swarm. */
@NullMarked
package dev.swarm.testkit;

import org.jspecify.annotations.NullMarked;
