/** The API socket that tasks get when their service mounts the engine's socket. */
@NullMarked
package dev.swarm.cli.node.tasksocket;

import org.jspecify.annotations.NullMarked;
