/**
 * The tables of the Engine API routes that the daemon handles itself, and the read-only socket's
 * routes. Each subpackage handles one subject.
 */
@NullMarked
package dev.swarm.cli.daemon.api.routes;

import org.jspecify.annotations.NullMarked;
