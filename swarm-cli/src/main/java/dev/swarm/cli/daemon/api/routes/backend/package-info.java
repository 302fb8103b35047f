/** The routes' interfaces to the leader and to the local node. */
@NullMarked
package dev.swarm.cli.daemon.api.routes.backend;

import org.jspecify.annotations.NullMarked;
