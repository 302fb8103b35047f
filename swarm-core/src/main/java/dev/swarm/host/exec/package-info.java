/** Runs short-lived external commands. The client loads this package, so it needs only the JDK. */
@NullMarked
package dev.swarm.host.exec;

import org.jspecify.annotations.NullMarked;
