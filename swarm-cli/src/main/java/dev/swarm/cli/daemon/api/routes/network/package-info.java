/** Routes for networks, and for the containers on them. */
@NullMarked
package dev.swarm.cli.daemon.api.routes.network;

import org.jspecify.annotations.NullMarked;
