/** I/O helpers that are not part of the API. */
@NullMarked
package dev.swarm.host.internal;

import org.jspecify.annotations.NullMarked;
