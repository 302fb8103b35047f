/** The agent's session with a manager: registration, heartbeats, backoff and message streams. */
@NullMarked
package dev.swarm.worker.session;

import org.jspecify.annotations.NullMarked;
