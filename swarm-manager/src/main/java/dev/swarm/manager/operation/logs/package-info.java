/**
 * Requests service logs from agents and streams them to clients. Logs are buffered in memory only.
 */
@NullMarked
package dev.swarm.manager.operation.logs;

import org.jspecify.annotations.NullMarked;
