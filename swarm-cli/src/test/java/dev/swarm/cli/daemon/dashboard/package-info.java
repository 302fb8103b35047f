@NullMarked
package dev.swarm.cli.daemon.dashboard;

import org.jspecify.annotations.NullMarked;
