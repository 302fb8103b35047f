/**
 * Reads the registry credentials that {@code docker login} stores. The client and the worker share
 * this package, so it needs only the JDK and {@code core.docker}.
 */
@NullMarked
package dev.swarm.host.registry;

import org.jspecify.annotations.NullMarked;
