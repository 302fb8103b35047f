/** The requests, status types and exceptions of the node API. All types here are supported. */
@NullMarked
package dev.swarm.worker.api;

import org.jspecify.annotations.NullMarked;
