/** The agent's session with a manager: registration, heartbeats and status reports. */
@NullMarked
package dev.swarm.worker.agent.session;

import org.jspecify.annotations.NullMarked;
