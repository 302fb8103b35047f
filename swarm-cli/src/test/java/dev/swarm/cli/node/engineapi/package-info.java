/** Tests of the Engine API server against an in-process leader. */
@NullMarked
package dev.swarm.cli.node.engineapi;

import org.jspecify.annotations.NullMarked;
