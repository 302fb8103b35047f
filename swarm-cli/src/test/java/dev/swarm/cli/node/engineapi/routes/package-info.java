/** Tests of the Engine API routes that need no server. */
@NullMarked
package dev.swarm.cli.node.engineapi.routes;

import org.jspecify.annotations.NullMarked;
