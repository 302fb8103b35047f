/**
 * HTTP support for the Engine API server: routing, request parsing, responses and error mapping.
 */
@NullMarked
package dev.swarm.cli.daemon.api.http;

import org.jspecify.annotations.NullMarked;
