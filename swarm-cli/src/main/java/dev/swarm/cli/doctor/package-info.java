/** Runs the host checks, for {@code swarm doctor} and for the daemon's start-up. */
@NullMarked
package dev.swarm.cli.doctor;

import org.jspecify.annotations.NullMarked;
