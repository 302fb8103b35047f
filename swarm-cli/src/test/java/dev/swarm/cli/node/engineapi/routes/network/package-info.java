/** Tests that need no server. */
@NullMarked
package dev.swarm.cli.node.engineapi.routes.network;

import org.jspecify.annotations.NullMarked;
