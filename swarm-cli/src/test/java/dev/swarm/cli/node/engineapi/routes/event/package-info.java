/** Tests that need no server. */
@NullMarked
package dev.swarm.cli.node.engineapi.routes.event;

import org.jspecify.annotations.NullMarked;
