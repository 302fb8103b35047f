/** The routes' interfaces to the leader and to the local node. */
@NullMarked
package dev.swarm.cli.node.engineapi.routes.backend;

import org.jspecify.annotations.NullMarked;
