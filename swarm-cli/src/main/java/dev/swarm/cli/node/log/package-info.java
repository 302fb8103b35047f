/** The daemon log: one line per event, escaped for terminals and rate-limited. */
@NullMarked
package dev.swarm.cli.node.log;

import org.jspecify.annotations.NullMarked;
