/**
 * The daemon's Docker Engine API server. It handles swarm requests and proxies all others to the
 * local container engine.
 */
@NullMarked
package dev.swarm.cli.daemon.api;

import org.jspecify.annotations.NullMarked;
