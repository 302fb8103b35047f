package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.manager.loop.ControlLoop;
import java.util.function.BooleanSupplier;

/**
 * The state that the dispatcher's parts share.
 *
 * @param events the dispatcher's event loop
 * @param leading whether this manager serves agents; thread-safe
 */
record DispatcherContext(
    ControlLoop control,
    EventLoop events,
    Clock clock,
    AgentSessions sessions,
    BooleanSupplier leading) {}
