/** Tests of agent sessions, heartbeats and assignments. */
@NullMarked
package dev.swarm.manager.dispatcher;

import org.jspecify.annotations.NullMarked;
