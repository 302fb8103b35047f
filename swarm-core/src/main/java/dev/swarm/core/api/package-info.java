/** Small types that the Java API shares with the core. */
@NullMarked
package dev.swarm.core.api;

import org.jspecify.annotations.NullMarked;
