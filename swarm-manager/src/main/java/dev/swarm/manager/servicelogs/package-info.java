/**
 * Requests service logs from agents and streams them to clients. Logs are buffered in memory only.
 */
@NullMarked
package dev.swarm.manager.servicelogs;

import org.jspecify.annotations.NullMarked;
