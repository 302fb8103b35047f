/**
 * Access to the host's disk, clock and threads. Implements the interfaces of {@code core.base.io}
 * for both managers and workers, which may not depend on each other. The core does not use this
 * package.
 */
@NullMarked
package dev.swarm.host;

import org.jspecify.annotations.NullMarked;
