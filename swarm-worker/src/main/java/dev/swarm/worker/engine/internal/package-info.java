/** What an engine offers to the agent, but not to applications. */
@NullMarked
package dev.swarm.worker.engine.internal;

import org.jspecify.annotations.NullMarked;
