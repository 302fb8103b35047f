@NullMarked
package dev.swarm.cli.daemon.command;

import org.jspecify.annotations.NullMarked;
