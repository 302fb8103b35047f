/** The gRPC service that manages users. */
@NullMarked
package dev.swarm.manager.user;

import org.jspecify.annotations.NullMarked;
