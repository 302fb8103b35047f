package dev.swarm.worker.engine;

import dev.swarm.core.PublicApi;
import java.time.Instant;
import java.util.Optional;

/**
 * Selects the streams and lines of a task's log to read.
 *
 * @param tail the number of most recent lines; negative means all
 * @param since the earliest timestamp to include
 */
@PublicApi
public record LogOptions(
    boolean stdout, boolean stderr, boolean follow, long tail, Optional<Instant> since) {}
