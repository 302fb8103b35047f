/**
 * The Engine API routes that the daemon handles itself, one class per object kind, and their
 * interface to the local node.
 */
@NullMarked
package dev.swarm.cli.node.engineapi.routes;

import org.jspecify.annotations.NullMarked;
