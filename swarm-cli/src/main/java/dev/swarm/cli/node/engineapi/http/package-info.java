/**
 * HTTP support for the Engine API server: routing, request parsing, responses and error mapping.
 */
@NullMarked
package dev.swarm.cli.node.engineapi.http;

import org.jspecify.annotations.NullMarked;
