/** Tests that need no server. */
@NullMarked
package dev.swarm.cli.daemon.api.routes.network;

import org.jspecify.annotations.NullMarked;
