/** The commands that run a server: {@code daemon}, {@code dashboard} and {@code demo}. */
@NullMarked
package dev.swarm.cli.daemon.command;

import org.jspecify.annotations.NullMarked;
