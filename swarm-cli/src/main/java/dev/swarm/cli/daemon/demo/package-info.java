/** The {@code swarm demo} command's scripted scenarios, which run real daemons on one machine. */
@NullMarked
package dev.swarm.cli.daemon.demo;

import org.jspecify.annotations.NullMarked;
