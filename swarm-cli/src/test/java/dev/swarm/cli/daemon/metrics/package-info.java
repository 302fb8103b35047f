/** Tests of the daemon's Prometheus metrics. */
@NullMarked
package dev.swarm.cli.daemon.metrics;

import org.jspecify.annotations.NullMarked;
