/** Tests of the daemon's Prometheus metrics. */
@NullMarked
package dev.swarm.cli.node.metrics;

import org.jspecify.annotations.NullMarked;
