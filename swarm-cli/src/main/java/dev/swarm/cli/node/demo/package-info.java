/** The {@code swarm demo} command's scripted scenarios, which run real daemons on one machine. */
@NullMarked
package dev.swarm.cli.node.demo;

import org.jspecify.annotations.NullMarked;
