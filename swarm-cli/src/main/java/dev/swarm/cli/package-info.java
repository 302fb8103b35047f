/** The entry point of the {@code swarm} executable, which runs a client command or the daemon. */
@NullMarked
package dev.swarm.cli;

import org.jspecify.annotations.NullMarked;
