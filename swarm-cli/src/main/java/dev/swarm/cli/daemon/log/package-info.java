/**
 * The daemon log: one line per message, escaped for terminals. Library messages are rate-limited.
 */
@NullMarked
package dev.swarm.cli.daemon.log;

import org.jspecify.annotations.NullMarked;
