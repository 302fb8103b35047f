/** Tests of the Engine API server against an in-process leader. */
@NullMarked
package dev.swarm.cli.daemon.api;

import org.jspecify.annotations.NullMarked;
