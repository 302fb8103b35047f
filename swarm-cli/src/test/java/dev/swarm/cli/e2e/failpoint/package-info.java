/** Interrupts changes of the managers at enumerated moments, with real nodes in one JVM. */
@NullMarked
package dev.swarm.cli.e2e.failpoint;

import org.jspecify.annotations.NullMarked;
