/** The daemon's Prometheus metrics. Loaded only if {@code --metrics-addr} is set. */
@NullMarked
package dev.swarm.cli.daemon.metrics;

import org.jspecify.annotations.NullMarked;
