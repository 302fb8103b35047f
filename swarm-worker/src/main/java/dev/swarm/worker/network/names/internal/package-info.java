/** Assembles a node's DNS servers, and hands them over while the daemon restarts. */
@NullMarked
package dev.swarm.worker.network.names.internal;

import org.jspecify.annotations.NullMarked;
