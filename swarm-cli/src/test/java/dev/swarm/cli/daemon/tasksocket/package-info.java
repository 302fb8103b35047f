@NullMarked
package dev.swarm.cli.daemon.tasksocket;

import org.jspecify.annotations.NullMarked;
