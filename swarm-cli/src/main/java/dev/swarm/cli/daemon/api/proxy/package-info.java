/**
 * The proxy to the local container engine, API version negotiation, and the error responses of a
 * daemon without an engine.
 */
@NullMarked
package dev.swarm.cli.daemon.api.proxy;

import org.jspecify.annotations.NullMarked;
