@NullMarked
package dev.swarm.cli.node.tasksocket;

import org.jspecify.annotations.NullMarked;
