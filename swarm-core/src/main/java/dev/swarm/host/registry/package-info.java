/**
 * Reads the registry credentials that {@code docker login} stores. The client and the worker share
 * this package, so it needs only the JDK, {@code host.exec} and a few {@code core} utilities.
 */
@NullMarked
package dev.swarm.host.registry;

import org.jspecify.annotations.NullMarked;
